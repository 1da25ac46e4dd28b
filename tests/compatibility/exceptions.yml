# The deliberate breaks of what was released. Each key is the heading of its step in exporters/UPGRADE.md, without "### ".
# Below it stands the check that notices the break: interfaces, probes, pages or stored_data. Its list has the texts that the
# check prints after "BROKEN: ", in which * stands for any text. An exception that matches nothing fails. For example:
#
#   The sizes are measured less often:
#     pages:
#       - lost-data/postgres-named-database-dropped PostgresDataLost may take 240 s
#     stored_data:
#       - "*/postgres-ha.yml: *.json: .databases.last_survey was *"
