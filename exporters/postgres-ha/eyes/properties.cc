#include <string_view>

#include "exporters/postgres-ha/eyes/canary_eye.h"

namespace {

// Each statement returns a name, a value, and the value that the name has on a server that returns no row for it.

// Only settings that differ from the built-in default are kept, which is a tenth of them. Those of the exporter's own
// login hide the server's, but those that it sets later do not.
constexpr Statement kSettingProperties = {
    "settings",
    "select name, value || suffix, boot_val || suffix from pg_catalog.pg_settings,"
    "   coalesce(case when source = 'session' then reset_val end, setting) as value,"
    "   coalesce(regexp_replace(unit, '^([0-9])', ' x \\1'), '') as suffix"
    " where value is distinct from boot_val and source <> 'client'"
    " union all select 'version', current_setting('server_version_num'), null"};

// The exporter sees which extensions are installed only in its own database.
constexpr Statement kExtensionProperties = {"extensions",
                                            "select 'extension ' || name, default_version || case when "
                                            "installed_version is null then '' else ', installed' end,"
                                            " null from pg_catalog.pg_available_extensions limit 1000"};
static_assert(std::string_view(kExtensionProperties.text).find(ReportedProperties::kInstalled) !=
              std::string_view::npos);

// An index is only valid with the version of the library that sorted it. The conversion to JSON tolerates the columns
// that older servers lack.
constexpr Statement kCollationProperties = {
    "collations",
    "select distinct 'collation ' || collname, pg_catalog.pg_collation_actual_version(c.oid), null"
    " from (select distinct translate(lower(datcollate), '-', '') as locale, to_jsonb(d) ->> 'datlocprovider' as "
    "provider"
    "   from pg_catalog.pg_database as d) as used"
    " join pg_catalog.pg_collation as c on case when provider = 'i' then collname = 'und-x-icu'"
    "   else collprovider = 'c' and translate(lower(collname), '-', '') = locale end"};

// On the leader, only a slot in use counts.
constexpr Statement kSlotProperties = {
    "logical_slots",
    "select 'logical slot ' || slot_name, 'present', null from pg_catalog.pg_replication_slots"
    " where slot_type = 'logical' and not temporary and (active or pg_is_in_recovery()) limit 100"};

// The rules are read as a text, so that a role without the right causes no error. Their options may hold secrets.
constexpr Statement kAccessProperties = {
    "pg_hba",
    "select 'pg_hba.conf ' || found[1], 'present', null from regexp_matches("
    " case when has_table_privilege('pg_catalog.pg_hba_file_rules', 'select')"
    "   and has_function_privilege('pg_catalog.pg_hba_file_rules()', 'execute') then"
    " query_to_xml('select concat_ws('' '', type, array_to_string(database, '',''), array_to_string(user_name, '',''),"
    "   address || coalesce(''/'' || netmask, ''''), auth_method) as rule from pg_catalog.pg_hba_file_rules"
    "   where type <> ''local'' limit 1000', false, true, '')::text end, '<rule>([^<]*)', 'g') as found"};

}  // namespace

std::vector<std::vector<Statement>> PropertyStatements() {
  return {{kSettingProperties}, {kExtensionProperties}, {kCollationProperties}, {kSlotProperties}, {kAccessProperties}};
}

std::shared_ptr<const ReportedProperties> ReadProperties(std::span<const absl::StatusOr<Rows>> answers) {
  auto properties = std::make_shared<ReportedProperties>();
  for (auto& answer : answers) {
    if (!answer.ok()) return nullptr;
    for (auto& row : answer->rows) {
      if (row.size() != 3 || !row[0]) return nullptr;
      properties->values[*row[0]] = row[1].value_or("");
      if (row[2]) properties->defaults[*row[0]] = *row[2];
    }
  }
  properties->has_access_rules = !answers.empty() && !answers.back()->rows.empty();
  return properties;
}
