# Pages of a release that a suite no longer demands, or demands later. The key is the text that pages_test prints after "LOST: ".
# The value is the reason, which says what an operator receives instead. For example:
#
#   lost-data/postgres-named-database-dropped PostgresDataLost may take 240 s: The sizes are measured only every two minutes.
#
# If a real outage no longer pages, the upgrade notes must say so, too.
