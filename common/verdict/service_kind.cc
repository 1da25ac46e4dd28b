#include "common/verdict/service_kind.h"

namespace {

constexpr ServiceKind kUnknownKind;
constexpr ServiceKind kServiceKinds[] = {
    {.service = "postgres", .program = "postgres-ha-exporter", .is_database = true, .needs_fencing = true},
    {.service = "redis",
     .program = "redis-sentinel-exporter",
     .is_database = true,
     .counterpart_name = CounterpartName::kSitePrefix},
    {.service = "dns", .program = "pihole-exporter", .name_of_all = "DNS", .outlives_site = true},
    {.service = "backup",
     .program = "backup-status-exporter",
     .name_of_all = "the backups",
     .is_storage = true,
     .shares_report = true,
     .counterpart_name = CounterpartName::kCopySuffix},
    {.service = "site",
     .program = "site-probe-exporter",
     .name_of_all = "the public name",
     .is_entry_point = true,
     .shares_report = true},
};

const ServiceKind& KindWith(std::string_view ServiceKind::*field, std::string_view name) {
  for (const ServiceKind& kind : kServiceKinds)
    if (kind.*field == name) return kind;
  return kUnknownKind;
}

}  // namespace

const ServiceKind& TraitsOf(std::string_view service) { return KindWith(&ServiceKind::service, service); }

const ServiceKind& TraitsOfProgram(std::string_view program) { return KindWith(&ServiceKind::program, program); }
