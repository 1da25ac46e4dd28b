#include "common/endpoint/address_claims.h"

#include <algorithm>
#include <set>
#include <tuple>

namespace {

constexpr int kSingleAddressBits = 128;

// Yields nothing for a host name. NormalHost() takes both loopback addresses for one.
std::optional<Cidr> NetworkOf(const std::string& address) {
  const auto network = ParseCidr(address);
  return address == "localhost" || network == ParseCidr("::1") ? ParseCidr("127.0.0.1") : network;
}

bool IsNetwork(const std::string& address) {
  const auto network = NetworkOf(address);
  return network && network->prefix_bits < kSingleAddressBits;
}

bool Encloses(const Cidr& outer, const Cidr& inner) {
  return outer.prefix_bits <= inner.prefix_bits && outer.Contains(inner.address);
}

// What all spellings of a host name, an address or a network have in common.
using AddressKey = std::tuple<std::string, IpAddress, int>;

AddressKey AddressKeyOf(const std::string& address) {
  const auto network = NetworkOf(address);
  return network ? AddressKey("", network->address, network->prefix_bits) : AddressKey(address, {}, 0);
}

const std::string& NameForPeople(const DeclaredMachine& machine) {
  return machine.written_name.empty() ? machine.name : machine.written_name;
}

struct Claim {
  std::size_t machine;
  std::string address;
  bool is_name = false;  // It is the name of the machine.
};
using Claims = std::vector<Claim>;

// The names and addresses of one list.
class ClaimIndex {
 public:
  explicit ClaimIndex(const MachineList& machines) : machines_(machines) {
    for (std::size_t i = 0; i < machines.size(); ++i) {
      Add({.machine = i, .address = NormalHost(machines.at(i).name), .is_name = true});
      for (const std::string& address : machines.at(i).addresses) Add({.machine = i, .address = NormalHost(address)});
    }
    for (const auto& [key, claims] : by_key_) {
      const Claim& first = claims.at(0);
      if (IsNetwork(first.address)) networks_.emplace_back(NetworkOf(first.address).value(), key);
      if (IsOfOneMachine(claims) && (!first.is_name || claims.size() > 1 || NetworkOf(first.address)))
        with_own_address_.insert(first.machine);
    }
    std::ranges::stable_sort(networks_, std::greater(), [](auto& entry) { return entry.first.prefix_bits; });
  }

  static bool IsOfOneMachine(const Claims& claims) {
    return std::ranges::all_of(claims, [&](const Claim& claim) { return claim.machine == claims.at(0).machine; });
  }

  const std::map<AddressKey, Claims>& all() const { return by_key_; }
  const DeclaredMachine& machine(const Claim& claim) const { return machines_.at(claim.machine); }
  bool HasOwnAddress(const Claim& claim) const { return with_own_address_.contains(claim.machine); }

  // Each of these returns null if there is no such claim.
  const Claims* To(const std::string& address) const {
    const auto found = by_key_.find(AddressKeyOf(address));
    return found == by_key_.end() ? nullptr : &found->second;
  }
  const Claims* ToSmallestNetworkAround(const std::string& address) const {
    const auto inner = NetworkOf(address);
    for (const auto& [network, key] : networks_)
      if (inner && network != *inner && Encloses(network, *inner)) return &by_key_.at(key);
    return nullptr;
  }

  bool IsAmong(const DeclaredMachine& wanted, const Claims& claims) const {
    return std::ranges::any_of(claims, [&](auto& claim) { return IsSameAddress(machine(claim).name, wanted.name); });
  }
  bool Has(const DeclaredMachine& wanted) const {
    const Claims* claims = To(NormalHost(wanted.name));
    return claims != nullptr && IsAmong(wanted, *claims);
  }

 private:
  void Add(const Claim& claim) { by_key_[AddressKeyOf(claim.address)].push_back(claim); }

  const MachineList& machines_;
  std::map<AddressKey, Claims> by_key_;
  std::vector<std::pair<Cidr, AddressKey>> networks_;  // The smallest comes first.
  std::set<std::size_t> with_own_address_;
};

// There are two signs of containers: the entry looks like one, and each machine has an address of its own. A single IP
// address is never taken for a container, because a line that was copied and not edited looks the same.
Overlap::Kind KindOfEqualClaims(const ClaimIndex& index, const Claim& a, const Claim& b) {
  const bool has_prefix_length = (a.address + b.address).find('/') != std::string::npos;
  if (a.address != b.address) return has_prefix_length ? Overlap::kPrefixLength : Overlap::kAmbiguous;
  if (a.is_name || b.is_name) return Overlap::kRepeated;
  const bool looks_like_container = LooksLikeContainer(a.address);
  const bool are_told_apart = index.HasOwnAddress(a) && index.HasOwnAddress(b);
  const bool has_both_signs = looks_like_container && are_told_apart;
  const bool is_network = IsNetwork(a.address) && !HasHostBits(a.address);
  if (ParseCidr(a.address) && !is_network) return has_both_signs ? Overlap::kAmbiguous : Overlap::kRepeated;
  if (has_both_signs) return Overlap::kContainers;
  return is_network || looks_like_container || are_told_apart ? Overlap::kAmbiguous : Overlap::kRepeated;
}

Overlap OverlapOf(Overlap::Kind kind, const Claim& claim, const Claim& other) {
  return {kind, claim.machine, claim.address, other.machine, other.address};
}

void AddEqualClaims(const ClaimIndex& index, const Claims& claims, std::vector<Overlap>& overlaps) {
  std::map<std::string, const Claim*> first_by_spelling;
  for (const Claim& claim : claims) {
    const Claim* other = first_by_spelling.try_emplace(claim.address, &claim).first->second;
    if (other->machine == claim.machine) other = &claims.at(0);
    if (other->machine != claim.machine)
      overlaps.push_back(OverlapOf(KindOfEqualClaims(index, claim, *other), claim, *other));
  }
}

void AddNestedClaim(const ClaimIndex& index, const Claim& inner, std::vector<Overlap>& overlaps) {
  const Claims* around = index.ToSmallestNetworkAround(inner.address);
  if (around == nullptr || std::ranges::count(*around, inner.machine, &Claim::machine) > 0) return;
  const Claim& outer = around->at(0);
  if (HasHostBits(outer.address))
    overlaps.push_back(OverlapOf(Overlap::kPrefixLength, outer, inner));
  else
    overlaps.push_back(OverlapOf(HasHostBits(inner.address) ? Overlap::kPrefixLength : Overlap::kNested, inner, outer));
}

void AddConflict(const DeclaredMachine& a, const DeclaredMachine& b, const std::string& text,
                 std::vector<Unmatched>& conflicts) {
  for (const DeclaredMachine* machine : {&a, &b})
    conflicts.push_back({Unmatched::kMachineSharesAddress, NormalHost(machine->name), text});
}

// Returns the claim of `theirs` that gives an address of `ours` to another machine, or null.
const Claim* Contradiction(const ClaimIndex& ours, const Claim& claim, const ClaimIndex& theirs) {
  const Claims* owners = theirs.To(claim.address);
  if (owners == nullptr || theirs.IsAmong(ours.machine(claim), *owners)) return nullptr;
  const Claim& other = owners->at(0);
  if (ours.IsAmong(theirs.machine(other), *ours.To(claim.address))) return nullptr;
  const bool is_of_each_host = claim.address == "127.0.1.1";  // Debian gives it to the name of the host.
  const bool is_ip_address =
      ParseCidr(claim.address) && !IsNetwork(claim.address) && !LooksLikeContainer(claim.address);
  if (!claim.is_name && !other.is_name && (is_of_each_host || !is_ip_address)) return nullptr;
  // Two lists may have different names for one machine, which its address then identifies.
  const bool are_two_machines = ours.Has(theirs.machine(other)) || theirs.Has(ours.machine(claim));
  return are_two_machines && claim.address != "localhost" ? &other : nullptr;
}

bool HasOnlyNames(const DeclaredMachine& machine) {
  const auto is_name = [](const std::string& address) { return !NetworkOf(NormalHost(address)); };
  return is_name(machine.name) && std::ranges::all_of(machine.addresses, is_name);
}

}  // namespace

bool IsSameAddress(std::string_view a, std::string_view b) {
  return AddressKeyOf(NormalHost(a)) == AddressKeyOf(NormalHost(b));
}

bool HasHostBits(std::string_view address) {
  const auto network = ParseCidr(address);
  return network && network->address != ParseIpAddress(address.substr(0, address.find('/')));
}

// 172.16.0.0/16 and 172.31.0.0/16 do not count, because they are usual for the hosts themselves.
bool LooksLikeContainer(const std::string& address) {
  const auto network = ParseCidr(address);
  if (!network) return address.find('.') == address.npos;
  const auto is_in = [&](std::string_view range) { return Encloses(ParseCidr(range).value(), *network); };
  return is_in("10.88.0.0/15") || (is_in("172.16.0.0/12") && !is_in("172.16.0.0/16") && !is_in("172.31.0.0/16"));
}

std::vector<Overlap> OverlapsIn(const MachineList& machines) {
  const ClaimIndex index(machines);
  std::vector<Overlap> overlaps;
  for (const auto& [key, claims] : index.all()) {
    AddEqualClaims(index, claims, overlaps);
    for (const Claim& claim : claims) AddNestedClaim(index, claim, overlaps);
  }
  return overlaps;
}

std::string ConflictText(const MachineList& machines, const Overlap& overlap) {
  const std::string fault = "Two machines claim one address: " + NameForPeople(machines.at(overlap.machine)) + " has " +
                            overlap.address + ", and " + NameForPeople(machines.at(overlap.other_machine)) + " has " +
                            overlap.other_address + ". ";
  if (HasHostBits(overlap.address) || HasHostBits(overlap.other_address))
    return fault + "A prefix length means the whole network, so write a machine's address without it.";
  return fault +
         "Give each machine its own addresses under the key machines. List the name or network of a container only "
         "under the machine on which the exporter runs.";
}

std::vector<Unmatched> ConflictsIn(const MachineList& machines) {
  std::vector<Unmatched> conflicts;
  for (const Overlap& overlap : OverlapsIn(machines))
    if (overlap.IsConflict())
      AddConflict(machines.at(overlap.machine), machines.at(overlap.other_machine), ConflictText(machines, overlap),
                  conflicts);
  return conflicts;
}

std::vector<Unmatched> ConflictsBetween(const MachineList& machines, const MachineList& other, const std::string& url) {
  const ClaimIndex here(machines);
  const ClaimIndex there(other);
  std::vector<Unmatched> conflicts;
  const auto add = [&](const std::string& address, const DeclaredMachine& ours, const DeclaredMachine& theirs) {
    AddConflict(ours, theirs,
                "Two machines claim one address: " + address + " belongs to " + NameForPeople(ours) + ", but to " +
                    NameForPeople(theirs) + " according to " + url + ". Give every exporter the same key machines.",
                conflicts);
  };
  for (const auto& [key, claims] : here.all())
    if (const Claim* theirs = Contradiction(here, claims.at(0), there))
      add(claims.at(0).address, here.machine(claims.at(0)), there.machine(*theirs));
  for (const auto& [key, claims] : there.all())
    if (const Claim* ours = Contradiction(there, claims.at(0), here))
      add(claims.at(0).address, here.machine(*ours), there.machine(claims.at(0)));
  return conflicts;
}

std::vector<std::string> NamesToResolve(const MachineList& machines) {
  std::vector<std::string> names;
  if (machines.size() < 2) return names;
  const ClaimIndex index(machines);
  for (const auto& [key, claims] : index.all()) {
    const Claim& claim = claims.back();
    // The short name of a machine with addresses is only a label, which a search domain could resolve to anything.
    const bool is_label =
        claim.is_name && !index.machine(claim).addresses.empty() && claim.address.find('.') == std::string::npos;
    if (!NetworkOf(claim.address) && !is_label && ClaimIndex::IsOfOneMachine(claims)) names.push_back(claim.address);
  }
  return names;
}

std::vector<Unmatched> ConflictsOfNames(const MachineList& machines,
                                        const std::map<std::string, std::vector<std::string>>& addresses_by_name) {
  const ClaimIndex index(machines);
  std::vector<Unmatched> conflicts;
  std::map<AddressKey, Claim> first_by_address;
  for (const auto& [name, addresses] : addresses_by_name) {
    const Claims* claims = index.To(name);
    if (claims == nullptr) continue;
    const DeclaredMachine& machine = index.machine(claims->at(0));
    const auto add = [&, &name = name](const std::string& address, const Claim& other, const std::string& verb) {
      AddConflict(machine, index.machine(other),
                  "Two machines claim one address: " + name + " of " + NameForPeople(machine) + " resolves to " +
                      address + ", and " + verb + other.address + " of " + NameForPeople(index.machine(other)) +
                      ". Correct the name, or list each machine's own IP address under the key machines.",
                  conflicts);
    };
    for (const std::string& address : addresses) {
      const bool is_blocked = ParseIpAddress(address) == IpAddress() || address == "0.0.0.0";  // As by a Pi-hole.
      if (is_blocked) continue;
      const Claims* owners = index.To(address);
      if (owners == nullptr) owners = index.ToSmallestNetworkAround(address);
      if (owners != nullptr && !index.IsAmong(machine, *owners)) add(address, owners->at(0), "that matches ");
      // Machines with addresses of their own may have names that lead to one router or proxy.
      if (owners != nullptr || !HasOnlyNames(machine)) continue;
      const Claim& first = first_by_address.try_emplace(AddressKeyOf(address), claims->at(0)).first->second;
      if (first.machine != claims->at(0).machine) add(address, first, "so does ");
    }
  }
  return conflicts;
}
