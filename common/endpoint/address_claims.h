#pragma once
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/endpoint/machines.h"
#include "common/endpoint/unmatched.h"

// Finds the addresses that two machines claim. Names and addresses are compared by what they mean, and not by their
// spelling. Nothing here resolves a name.

bool IsSameAddress(std::string_view a, std::string_view b);

// Whether this is a host's address with the prefix length of its network, such as 10.0.0.11/24.
bool HasHostBits(std::string_view address);

// Whether this is a name without a domain, or is where Docker and Podman put their networks.
bool LooksLikeContainer(const std::string& address);

// Two machines of one list whose names or addresses overlap.
struct Overlap {
  enum Kind {
    kContainers,    // Both list a container or a network of containers, which each host has for itself.
    kNested,        // `address` lies in the other machine's network, and is the more specific entry.
    kRepeated,      // Both list one host in the same words, and nothing suggests a container.
    kPrefixLength,  // A prefix length makes two different entries overlap.
    kAmbiguous,     // Both list something that may or may not be a container, or two spellings of one address.
  };

  Kind kind;
  std::size_t machine;  // An index into the list, like `other_machine`.
  std::string address;  // Spelled as by NormalHost(), like `other_address`.
  std::size_t other_machine;
  std::string other_address;

  bool IsConflict() const { return kind != kContainers && kind != kNested; }
};

std::vector<Overlap> OverlapsIn(const MachineList& machines);

// Returns the fault and its remedy, in complete sentences.
std::string ConflictText(const MachineList& machines, const Overlap& overlap);

// The following functions return an entry for each of the two machines of a conflict.

std::vector<Unmatched> ConflictsIn(const MachineList& machines);

// Finds the IP addresses and machine names that the lists of two exporters give to different machines. Networks and
// other names may mean something else on each host. `url` is that of the second exporter.
std::vector<Unmatched> ConflictsBetween(const MachineList& machines, const MachineList& other, const std::string& url);

// Returns the host names whose addresses could belong to another machine.
std::vector<std::string> NamesToResolve(const MachineList& machines);
std::vector<Unmatched> ConflictsOfNames(const MachineList& machines,
                                        const std::map<std::string, std::vector<std::string>>& addresses_by_name);
