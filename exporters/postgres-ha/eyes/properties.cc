#include "exporters/postgres-ha/eyes/properties.h"

#include <string_view>
#include <utility>

namespace {

// The result changes whenever the settings of a new session or the collations in use can have changed. A library is
// replaced only by a restart.
constexpr Statement kPropertyStamp = {
    "property_stamp",
    "select pg_postmaster_start_time(), pg_conf_load_time(), pg_is_in_recovery(),"
    " pg_has_role('pg_read_all_settings', 'usage'), array(select xmin from pg_catalog.pg_db_role_setting),"
    " array(select oid from pg_catalog.pg_database)"};
// The stamp misses a collation that is imported later, so no reading is kept for ever.
constexpr int kMostReuses = 40;

// Each other statement returns a name, a value, and the value that the name has on a server that returns no row for it.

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

// On the leader, only a slot in use counts. The view would take a new session twice as long as its function.
constexpr Statement kSlotProperties = {
    "logical_slots",
    "select 'logical slot ' || slot_name, 'present', null from pg_catalog.pg_get_replication_slots()"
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

// Returns whether all responses were usable.
bool AddProperties(std::span<const absl::StatusOr<Rows>> responses, ReportedProperties& properties) {
  for (auto& response : responses) {
    if (!response.ok()) return false;
    for (auto& row : response->rows) {
      if (row.size() != 3 || !row[0]) return false;
      properties.values[*row[0]] = row[1].value_or("");
      if (row[2]) properties.defaults[*row[0]] = *row[2];
    }
  }
  return true;
}

enum PropertyResponse : std::size_t { kOfStamp, kOfExtensions, kOfSlots, kOfAccess, kOfSettings };

}  // namespace

StatementGroups PropertyReader::Statements() const {
  StatementGroups groups = {{kPropertyStamp}, {kExtensionProperties}, {kSlotProperties}, {kAccessProperties}};
  if (!settings_) groups.insert(groups.end(), {{kSettingProperties}, {kCollationProperties}});
  return groups;
}

PropertyReader::Result PropertyReader::Read(std::span<const absl::StatusOr<Rows>> responses) {
  const std::vector<Row> stamp = responses[kOfStamp].ok() ? responses[kOfStamp]->rows : std::vector<Row>();
  const bool is_unchanged = std::exchange(stamp_, stamp) == stamp && !stamp.empty();
  ReportedProperties properties;
  if (!settings_) {
    if (!AddProperties(responses.subspan(kOfSettings), properties)) return {};
    // A session gets its settings before it reads the stamp, so only the stamp of an earlier one vouches for them.
    if (is_unchanged) settings_ = properties;
    reuses_left_ = kMostReuses;
  } else if (is_unchanged) {
    properties = *settings_;
    if (--reuses_left_ == 0) settings_.reset();
  } else {
    settings_.reset();
    return {.properties = nullptr, .is_outdated = true};
  }
  if (!AddProperties(responses.subspan(kOfExtensions, kOfSettings - kOfExtensions), properties)) return {};
  properties.has_access_rules = !responses[kOfAccess]->rows.empty();
  return {.properties = std::make_shared<ReportedProperties>(std::move(properties))};
}
