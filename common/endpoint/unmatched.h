#pragma once
#include <string>

// Something that is configured and matches no server, or a server that does not match exactly one configured thing.
struct Unmatched {
  // These are label values and appear in /report, where a later version may add others.
  static constexpr char kServerWithoutMachine[] = "server_without_machine";
  static constexpr char kServerWithoutSite[] = "server_without_site";
  static constexpr char kMachineWithoutServer[] = "machine_without_server";
  static constexpr char kSiteWithoutServer[] = "site_without_server";
  static constexpr char kMachineSharesAddress[] = "machine_shares_address";

  std::string kind;
  std::string name;  // Of the server's host, the machine or the site.
  std::string text;  // The fault and its remedy, in complete sentences.
  bool operator==(const Unmatched&) const = default;
};
