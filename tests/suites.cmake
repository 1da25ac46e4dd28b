# The tests of ALL_TESTS, which need servers, root, git, npm or micromamba. README.md explains their labels.
set(tests ${CMAKE_CURRENT_SOURCE_DIR})
# Tests that compute give way to the labs beside them. Those of the basic set do not, because they would starve on a busy machine.
set(idle ${tests}/tools/idle)
file(GLOB golden RELATIVE ${PROJECT_SOURCE_DIR} exporters/*/golden.prom)
# A lab takes so many of ctest's slots. The usual runs have about four slots for each core, and those of the sanitizers have one.
set(lab_slots 3)
if(SANITIZE)
  set(lab_slots 1)
endif()

# A lab has these subjects beside those of its exporters.
set(lab lab common CMakeLists.txt CMakePresets.json packaging/dependencies.cmake packaging/setup packaging/tools.cmake
  tests/CMakeLists.txt tests/suites.cmake tests/lab tests/rig tests/support tests/exporters/pihole/fixtures)
# What the basic set runs. lab_tests adds its programs.
add_custom_target(basic)
add_dependencies(basic unit postgres-ha-exporter redis-sentinel-exporter pihole-exporter backup-status-exporter site-probe-exporter)

set(drop_ins exporters/postgres-ha exporters/redis-sentinel exporters/pihole)

foreach(name postgres-ha redis-sentinel pihole site-probe)
  checks(${name}_simulation simulation common exporters/${name} tests/exporters/${name} tests/support
    COMMAND ${idle} $<TARGET_FILE:${name}_simulation_test>)
endforeach()

# lab_program(TARGET NAME SOURCE...): a GoogleTest program that tries the exporter NAME on real servers.
function(lab_program target name)
  add_executable(${target} ${ARGN})
  target_link_libraries(${target} PRIVATE test_kit)
  set(program ${name}-exporter)
  if(name STREQUAL "sentinelctl")
    set(program sentinelctl)
  endif()
  target_compile_definitions(${target} PRIVATE EXPORTER="$<TARGET_FILE:${program}>")
  precompiled(${target} test_headers)
  add_dependencies(${target} ${program})
endfunction()

# lab_tests(NAME SECONDS [LIBRARY...] [BASIC FILE...] [APART FILTER] [SLOW FILTER...] [USES PATH...]): tests/exporters/NAME/lab/*.cc
# as the program NAME_lab_test. The BASIC files become NAME_basic_lab_test, with the failure that every tests/run causes. The
# tests of APART get servers of their own, to save time. SLOW tests wait long for what quick ones show too. USES lists further subjects.
function(lab_tests name seconds)
  cmake_parse_arguments(PARSE_ARGV 2 the "" "APART" "BASIC;SLOW;USES")
  file(GLOB sources CONFIGURE_DEPENDS exporters/${name}/lab/*.cc)
  list(FILTER sources EXCLUDE REGEX "/basic_lab_test\\.cc$")
  lab_program(${name}_lab_test ${name} ${sources})
  target_link_libraries(${name}_lab_test PRIVATE ${the_UNPARSED_ARGUMENTS})

  set(labels ${lab} exporters/${name} tests/exporters/${name} ${the_USES})
  list(JOIN the_SLOW ":" slow)
  set(limits PROPERTIES TIMEOUT ${seconds} PROCESSORS ${lab_slots})
  set(run COMMAND ${tests}/lab/retried $<TARGET_FILE:${name}_lab_test> ${limits} ENVIRONMENT)
  checks(${name}_lab ${labels} ${run} GTEST_FILTER=*-${the_APART}:${slow})
  if(the_BASIC)
    list(TRANSFORM the_BASIC PREPEND exporters/${name}/lab/)
    lab_program(${name}_basic_lab_test ${name} ${the_BASIC})
    add_dependencies(basic ${name}_basic_lab_test)
    checks(${name}_lab_basic basic ${labels} COMMAND ${tests}/lab/retried $<TARGET_FILE:${name}_basic_lab_test> ${limits})
  endif()
  if(the_APART)
    checks(${name}_lab_apart ${labels} ${run} GTEST_FILTER=${the_APART}-${slow})
  endif()
  if(slow)
    checks(${name}_lab_slow release ${run} GTEST_FILTER=${slow})
  endif()
endfunction()

# outages(NAME BASIC_CASE CASE...): these cases of tests/scenarios/outages in one lab, and the first one for the basic set.
function(outages name basic_case)
  set(labels ${lab} exporters/${name} tests/scenarios/outages)
  set(run COMMAND ${tests}/scenarios/outages/run --exporter $<TARGET_FILE:${name}-exporter>)
  set(limits PROPERTIES TIMEOUT 1200 PROCESSORS ${lab_slots})
  list(TRANSFORM ARGN PREPEND --only= OUTPUT_VARIABLE others)
  checks(${name}_failover basic ${labels} ${run} --checks=basic --only=${basic_case} ${limits})
  checks(${name}_outages ${labels} ${run} --checks=lab --only=${basic_case} ${others} ${limits})
endfunction()

outages(postgres-ha failover switchover recovery lag-link lag-pause route-switchover hung-postmaster)
outages(redis-sentinel redis-kill redis-failover)
lab_tests(postgres-ha 1200 PostgreSQL::PostgreSQL
  APART Routes.*:HaproxyLab.*:MemoryLab.*:EtcdLab.*
  SLOW TruthLab.HeartbeatsOfAnotherExporterAreNoLoss)
lab_tests(redis-sentinel 1200 redis-sentinel
  APART RedisProspectsLab.*:RedisWritesLab.*:RedisFaultsLab.*:RedisDataLab.*
  SLOW RedisLinksLab.AMadNodeCostsItsOwnSeriesAndNoMemory RedisProspectsLab.InThePauseAfterAFailedAttempt)
lab_tests(backup-status 1200 backup-status
  BASIC basic_lab_test.cc
  SLOW BackupZooLab.EveryValidFileRestoresCompletely Release/PhysicalBackupLab.* BackupRecipesLab.CloudNativePgRecipeWorks
  StandbyBackupLab.*
  USES exporters/sentinelctl alerts/backup-status.yml packaging/sentinel-backup-run packaging/systemd)
add_dependencies(backup-status_lab_test sentinelctl)
target_compile_definitions(backup-status_lab_test PRIVATE SENTINELCTL="$<TARGET_FILE:sentinelctl>")
lab_tests(pihole 600
  BASIC basic_lab_test.cc program.cc ../fake_pihole.cc
  SLOW PiholeSeatsLab.NeverMoreThanOneInAThousandPollsWithRestarts)
target_sources(pihole_lab_test PRIVATE exporters/pihole/fake_pihole.cc)
lab_tests(site-probe 400 site-probe
  BASIC basic_lab_test.cc lab.cc)
lab_tests(sentinelctl 1200 sentinelctl-library PkgConfig::SECCOMP
  SLOW AsRoot/*/reduced AsRoot/*/minimal BarmanCloudLab.* PromotionLab.*
  USES exporters/backup-status/DRILL.md packaging/sentinel-backup-run)

# A failover and a failback, beside the truth of clients.
if(NOT SANITIZE)  # The sanitizers multiply the memory.
  checks(site-probe_wide_outage ${lab} exporters/site-probe packaging/systemd packaging/helm packaging/compose
    tests/exporters/site-probe/wide_outage_test
    COMMAND ${tests}/exporters/site-probe/wide_outage_test ${PROJECT_BINARY_DIR} PROPERTIES PROCESSORS ${lab_slots})
endif()
checks(site-probe_failover ${lab} exporters/site-probe tests/scenarios/outages
  COMMAND ${tests}/scenarios/outages/run --only sites-once --exporter $<TARGET_FILE:site-probe-exporter>
  PROPERTIES TIMEOUT 400 PROCESSORS ${lab_slots})

checks(alerts_behaviour basic COMMAND ${tests}/alerts/test_rules)
checks(dashboards_queries basic COMMAND ${tests}/dashboards/run --queries)

# The long tests of the rules read no manual and no runbook, and share only rules.py with the other tests.
file(GLOB rules RELATIVE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/alerts/* ${PROJECT_SOURCE_DIR}/alerts/src/*)
list(FILTER rules EXCLUDE REGEX "\\.md$|/runbooks$|/src$")
list(APPEND rules tests/alerts/rules.py tests/alerts/changes.py)

# Recorded incidents run five times as fast, so they have the machine for themselves. Only the routing needs that real time.
set(routes packaging/examples/alertmanager.yml alerts/src/rule_sources/inhibitions.py tests/alerts/incidents/run)
checks(incidents ${routes} COMMAND ${tests}/alerts/incidents/run --single)
checks(incidents_sequences ${routes} COMMAND ${tests}/alerts/incidents/run --sequences)
set_tests_properties(incidents incidents_sequences PROPERTIES RUN_SERIAL ON)
set(notifications ${rules} packaging/examples/alertmanager.yml tests/alerts/incidents)
checks(messages ${notifications} COMMAND ${tests}/alerts/incidents/messages)
checks(incidents_installed ${notifications}
  COMMAND ${idle} ${tests}/alerts/incidents/evaluate --changed --quick --installation service-monitor --installation twin)
checks(incidents_returns ${notifications} COMMAND ${idle} ${tests}/alerts/incidents/returns --changed)
checks(incidents_many_checks ${notifications} COMMAND ${idle} ${tests}/alerts/incidents/many_checks)
checks(scrape_phases_changed ${notifications} tests/alerts/scrape-phases COMMAND ${idle} ${tests}/alerts/scrape-phases/run --changed)
checks(scrape_phases_judge tests/alerts/incidents tests/alerts/scrape-phases COMMAND ${idle} ${tests}/alerts/scrape-phases/run_test)
checks(alerts_changed_pairs ${rules} tests/alerts/holds COMMAND ${idle} ${tests}/alerts/holds/pairs --changed)
checks(alerts_selection tests/alerts/changes.py tests/alerts/changes_test tests/alerts/holds tests/alerts/mutants tests/tools/changed
  COMMAND ${idle} ${tests}/alerts/changes_test)
# The shorter tests also run for a change of a runbook, an example, a test of the rules or an exporter's metrics.
set(around_rules alerts packaging/examples tests/alerts ${golden})
checks(alerts_changed_pruning ${around_rules} COMMAND ${idle} ${tests}/alerts/pruning_test --changed)
checks(alerts_changed_holds ${around_rules} COMMAND ${idle} ${tests}/alerts/holds/one_event --changed)
checks(alerts_generator ${around_rules} COMMAND ${idle} ${tests}/alerts/generator_test)
checks(alerts_wiring ${around_rules} packaging/compose/config/alertmanager.yml COMMAND ${idle} ${tests}/alerts/wiring_test)
checks(alerts_portability ${around_rules} COMMAND ${idle} ${tests}/alerts/portability)
checks(alerts_schedule ${around_rules} COMMAND ${idle} ${tests}/alerts/schedule_test)
checks(alerts_inhibitions ${around_rules} COMMAND ${idle} ${tests}/alerts/inhibitions_test)
checks(alerts_ruler_labels ${around_rules} COMMAND ${idle} ${tests}/alerts/ruler_labels_test)
checks(alerts_changed ${around_rules} COMMAND ${idle} ${tests}/alerts/test_rules --changed)
checks(alerts_changed_mistakes ${around_rules} COMMAND ${idle} ${tests}/alerts/mutants --changed)
file(GLOB_RECURSE rule_files ${PROJECT_SOURCE_DIR}/alerts/*.yml)
checks(alerts_syntax basic COMMAND promtool check rules ${rule_files})
checks(alerts_and_metrics basic COMMAND ${tests}/alerts/check)
checks(alerts_and_causes basic COMMAND ${tests}/alerts/causes_test)
checks(alerts_and_healthy_cases basic COMMAND ${tests}/alerts/healthy_cases_test)
checks(alerts_size basic COMMAND ${tests}/alerts/size_test)
checks(alerts_and_target_labels programs COMMAND ${tests}/alerts/target_labels_test ${PROJECT_BINARY_DIR})
checks(month_rules ${rules} tests/alerts/month COMMAND ${idle} ${tests}/alerts/month/rules)
checks(sentinelctl_commands programs COMMAND ${tests}/exporters/sentinelctl/commands_test ${PROJECT_BINARY_DIR})
checks(coverage_gaps programs COMMAND ${tests}/common/coverage_test ${PROJECT_BINARY_DIR})
checks(coverage_gaps_servers servers tests/common/coverage_test exporters/postgres-ha/coverage.cc
  exporters/redis-sentinel/coverage.cc COMMAND ${tests}/common/coverage_test ${PROJECT_BINARY_DIR} --servers)
checks(moved ${lab} exporters/postgres-ha exporters/redis-sentinel tests/common/moved_test
  COMMAND ${tests}/common/moved_test ${PROJECT_BINARY_DIR} PROPERTIES PROCESSORS ${lab_slots})
checks(understood programs COMMAND ${tests}/common/understood_test ${PROJECT_BINARY_DIR})
checks(typed_values programs COMMAND ${tests}/common/typed_values_test ${PROJECT_BINARY_DIR})
checks(secrets programs COMMAND ${tests}/common/secrets/configuration_test ${PROJECT_BINARY_DIR})
checks(secrets_in_outputs ${lab} exporters packaging/sentinel-backup-run tests/common/secrets
  COMMAND ${tests}/common/secrets/outputs_test ${PROJECT_BINARY_DIR} PROPERTIES PROCESSORS ${lab_slots})
checks(given_ca ${lab} ${drop_ins} exporters/backup-status exporters/site-probe exporters/sentinelctl tests/common/given_ca_test
  COMMAND ${tests}/common/given_ca_test ${PROJECT_BINARY_DIR} PROPERTIES PROCESSORS ${lab_slots})
checks(month_reports exporters/sentinelctl tests/alerts/month COMMAND ${tests}/alerts/month/reports ${PROJECT_BINARY_DIR})
checks(month_totals ${rules} exporters/sentinelctl tests/alerts/month COMMAND ${idle} ${tests}/alerts/month/totals ${PROJECT_BINARY_DIR})
checks(month_lab ${lab} alerts/month.yml exporters/sentinelctl exporters/site-probe tests/alerts/month
  COMMAND ${tests}/alerts/month/lab ${PROJECT_BINARY_DIR})
checks(lint always COMMAND ${idle} ${tests}/lint)
checks(odr always COMMAND ${tests}/tools/check-odr ${PROJECT_BINARY_DIR})
checks(released_interfaces programs COMMAND ${tests}/compatibility/interfaces/check ${PROJECT_BINARY_DIR})
checks(released_data programs COMMAND ${tests}/compatibility/releases/check ${PROJECT_BINARY_DIR})
checks(released_exceptions always COMMAND ${tests}/compatibility/exceptions_test)
checks(released_probes ${lab} ${drop_ins} exporters/site-probe tests/compatibility/interfaces tests/compatibility/exceptions.yml
  tests/compatibility/exceptions.py
  COMMAND ${tests}/compatibility/interfaces/probes ${PROJECT_BINARY_DIR})
checks(replacing ${lab} ${drop_ins} tests/compatibility/drop-in
  COMMAND ${tests}/compatibility/drop-in/run ${PROJECT_BINARY_DIR} PROPERTIES PROCESSORS ${lab_slots})
checks(replacing_exposure ${lab} ${drop_ins} packaging/healthy packaging/install-commands packaging/sentinel-exporters
  tests/compatibility/drop-in
  COMMAND ${tests}/compatibility/drop-in/exposure ${PROJECT_BINARY_DIR})
checks(replacing_blackbox ${lab} exporters/site-probe tests/compatibility/drop-in
  COMMAND ${tests}/compatibility/drop-in/blackbox ${PROJECT_BINARY_DIR})
checks(replacing_queries ${lab} exporters/postgres-ha tests/compatibility/drop-in
  COMMAND ${tests}/compatibility/drop-in/queries ${PROJECT_BINARY_DIR})
checks(replacing_graphs ${lab} exporters/postgres-ha exporters/redis-sentinel tests/compatibility/drop-in
  COMMAND ${tests}/compatibility/drop-in/graphs ${PROJECT_BINARY_DIR} PROPERTIES PROCESSORS ${lab_slots})
checks(replacing_values ${lab} exporters/postgres-ha exporters/redis-sentinel exporters/site-probe exporters/REPLACING.md
  tests/compatibility/drop-in
  COMMAND ${tests}/compatibility/drop-in/values ${PROJECT_BINARY_DIR} PROPERTIES PROCESSORS ${lab_slots})
checks(replacing_flags programs COMMAND ${tests}/compatibility/drop-in/flags ${PROJECT_BINARY_DIR})
checks(replacing_keys ${lab} exporters/redis-sentinel tests/compatibility/drop-in
  COMMAND ${tests}/compatibility/drop-in/keys ${PROJECT_BINARY_DIR})
checks(released_pages always COMMAND ${tests}/compatibility/pages/pages_test)
checks(gate always COMMAND ${tests}/tools/gate_test)
checks(docs programs COMMAND ${tests}/packaging/docs/check ${PROJECT_BINARY_DIR})
checks(runbooks always COMMAND ${tests}/packaging/docs/runbooks)
checks(runbook_logins servers alerts/runbooks/procedures tests/packaging/docs COMMAND ${tests}/packaging/docs/logins)
checks(ansible alerts/README.md alerts/src/rule_installer tests/packaging/docs/ansible
  COMMAND ${tests}/packaging/docs/ansible ${PROJECT_BINARY_DIR})

checks(lint_all release COMMAND ${idle} ${tests}/lint --all)
checks(alerts_oldest_python release COMMAND ${tests}/alerts/oldest_python_test)
checks(alerts_all all_rules COMMAND ${idle} ${tests}/alerts/test_rules --all)
checks(alerts_check_mistakes all_rules COMMAND ${idle} ${tests}/alerts/check_test)
checks(alerts_mistakes all_rules COMMAND ${idle} ${tests}/alerts/mutants --mistakes)
checks(alerts_clauses all_rules COMMAND ${idle} ${tests}/alerts/mutants --clauses)
checks(alerts_pruning all_rules COMMAND ${idle} ${tests}/alerts/pruning_test)
checks(alerts_pairs all_rules COMMAND ${idle} ${tests}/alerts/holds/pairs)
checks(alerts_one_event all_rules COMMAND ${idle} ${tests}/alerts/holds/one_event)
checks(scrape_phases all_rules COMMAND ${idle} ${tests}/alerts/scrape-phases/run)
checks(alerts_holds all_rules COMMAND ${idle} ${tests}/alerts/holds/one_event --deleting)
checks(alerts_pair_mistakes all_rules COMMAND ${idle} ${tests}/alerts/holds/mistakes)
checks(incidents_everywhere all_rules COMMAND ${idle} ${tests}/alerts/incidents/evaluate)
checks(incidents_aftermath all_rules COMMAND ${idle} ${tests}/alerts/incidents/aftermath)
checks(incidents_restarts all_rules COMMAND ${idle} ${tests}/alerts/incidents/returns --restarts --lasting)
checks(incidents_plain_route all_rules COMMAND ${idle} ${tests}/alerts/incidents/evaluate --plain-route)
checks(sentinelctl_victoria_metrics release COMMAND ${tests}/exporters/sentinelctl/victoria_metrics_test ${PROJECT_BINARY_DIR})
checks(month_links all_rules COMMAND ${idle} ${tests}/alerts/month/links)
checks(month_delayed all_rules COMMAND ${idle} ${tests}/alerts/month/rules --delayed 1 2 3)
checks(month_mistakes all_rules COMMAND ${idle} ${tests}/alerts/month/rules --mistakes)

# They read the programs' catalogues of causes.
set_property(TEST alerts_and_metrics alerts_and_causes alerts_check_mistakes PROPERTY ENVIRONMENT BUILD_DIR=${PROJECT_BINARY_DIR})

# What has a subject of its own.
checks(dashboards dashboards tests/dashboards ${golden} COMMAND ${tests}/dashboards/run)
checks(dashboards_all_versions release COMMAND ${idle} ${tests}/dashboards/run --all-versions)
checks(dashboards_victoria_metrics release COMMAND ${idle} ${tests}/dashboards/run --victoria-metrics ${PROJECT_BINARY_DIR}/newer-programs)
checks(dashboards_demo release COMMAND ${tests}/dashboards/demo_test ${PROJECT_BINARY_DIR})
set_tests_properties(dashboards_demo PROPERTIES RUN_SERIAL ON TIMEOUT 1800)
checks(entry_point basic COMMAND ${tests}/packaging/entry_point_test)
checks(install packaging CMakeLists.txt tests/packaging/install_test COMMAND ${tests}/packaging/install_test ${PROJECT_BINARY_DIR})
checks(quickstart servers packaging/QUICKSTART.md alerts/src/rule_installer/insertion.py alerts/src/rule_installer/patching.py
  alerts/src/rule_installer/wiring.py alerts/guard-nflog packaging/README.md tests/packaging/quickstart_test
  COMMAND ${tests}/packaging/quickstart_test ${PROJECT_BINARY_DIR})
checks(planned_work servers alerts/README.md exporters/REPLACING.md alerts/src/rule_installer/wiring.py tests/packaging/docs/planned_work
  COMMAND ${tests}/packaging/docs/planned_work ${PROJECT_BINARY_DIR} PROPERTIES PROCESSORS ${lab_slots})
checks(demo servers packaging/demo packaging/demo.d tests/packaging/demo_test
  COMMAND ${tests}/packaging/demo_test ${PROJECT_BINARY_DIR})
checks(demo_all release COMMAND ${tests}/packaging/demo_test ${PROJECT_BINARY_DIR} --all)
set_tests_properties(demo_all PROPERTIES RUN_SERIAL ON TIMEOUT 1800)
checks(scored_drill exporters/sentinelctl packaging/sentinel-backup-run tests/exporters/sentinelctl/scored-drill
  COMMAND ${tests}/exporters/sentinelctl/scored-drill/run_test ${PROJECT_BINARY_DIR})
checks(bench_judge always COMMAND ${tests}/bench/judge_test.py)
checks(forecasts_score always COMMAND ${tests}/scenarios/whatif/score_test.py)
checks(calm_judge always COMMAND ${tests}/scenarios/alerts/judge_test.py)
checks(calm servers tests/scenarios/alerts tests/rig COMMAND ${tests}/scenarios/alerts/run_test ${PROJECT_BINARY_DIR})
set(distant_setups postgres-alone redis-alone checks)
set(distant_exporters postgres-ha redis-sentinel site-probe)
foreach(setup name IN ZIP_LISTS distant_setups distant_exporters)
  checks(distant_${setup} ${lab} exporters/${name} alerts tests/scenarios/alerts tests/scenarios/outages/measured.py
    COMMAND ${tests}/scenarios/alerts/run --build ${PROJECT_BINARY_DIR} --only distant-${setup} --seconds 20
    PROPERTIES PROCESSORS ${lab_slots})
endforeach()
file(GLOB tables RELATIVE ${tests}/scenarios/lost-data ${tests}/scenarios/lost-data/*_cases.py)
foreach(table ${tables})
  string(REPLACE _cases.py "" store ${table})
  checks(lost_data_${store} release COMMAND ${tests}/scenarios/lost-data/run --build ${PROJECT_BINARY_DIR} --only ${store}-
    PROPERTIES PROCESSORS ${lab_slots})
endforeach()
set(side_effects ${tests}/scenarios/side-effects/run --build ${PROJECT_BINARY_DIR})
set(subject_of_backup exporters/backup-status alerts/backup-status.yml packaging/sentinel-backup-run)
set(subject_of_pihole exporters/pihole)
set(subject_of_postgres exporters/postgres-ha)
set(subject_of_redis exporters/redis-sentinel)
set(subject_of_site exporters/site-probe exporters/postgres-ha)
set(subject_of_wrapper exporters/backup-status packaging/sentinel-backup-run)
file(GLOB tables RELATIVE ${tests}/scenarios/side-effects ${tests}/scenarios/side-effects/*_cases.py)
foreach(table ${tables})
  string(REPLACE _cases.py "" group ${table})
  checks(side_effects_${group} ${lab} ${subject_of_${group}} tests/scenarios/side-effects
    COMMAND ${side_effects} --only ${group}- --speed quick --at-once 2 PROPERTIES PROCESSORS ${lab_slots})
endforeach()
checks(side_effects_slow release COMMAND ${side_effects} --speed slow --at-once 4
  PROPERTIES TIMEOUT 3600 PROCESSORS ${lab_slots})
checks(side_effects_judge always COMMAND ${tests}/scenarios/side-effects/trial_test.py)
checks(site-probe_blackbox servers tests/exporters/site-probe/blackbox_setups exporters/site-probe/probe/standard_series.cc
  COMMAND ${tests}/exporters/site-probe/blackbox_setups --build ${PROJECT_BINARY_DIR})
checks(postgres-ha_trace servers common/postgres exporters/postgres-ha/eyes exporters/postgres-ha/probe
  tests/exporters/postgres-ha/trace_test
  COMMAND ${tests}/exporters/postgres-ha/trace_test $<TARGET_FILE:postgres-ha-exporter>)
checks(postgres-ha_logins servers common/postgres exporters/postgres-ha/eyes exporters/postgres-ha/verdict/routes/login_pace.cc
  tests/exporters/postgres-ha/logins_test
  COMMAND ${tests}/exporters/postgres-ha/logins_test $<TARGET_FILE:postgres-ha-exporter> AnyVersion)
checks(postgres-ha_shared_login servers common/postgres exporters/postgres-ha/eyes exporters/postgres-ha/probe
  tests/exporters/postgres-ha/shared_login_test
  COMMAND ${tests}/exporters/postgres-ha/shared_login_test $<TARGET_FILE:postgres-ha-exporter>)
checks(backup-status_wal_server ${lab} exporters/backup-status tests/exporters/backup-status/wal_server_test
  COMMAND ${tests}/exporters/backup-status/wal_server_test ${PROJECT_BINARY_DIR} PROPERTIES PROCESSORS ${lab_slots})
checks(backup-status_real_recovery ${lab} exporters/backup-status common/pages tests/exporters/backup-status/real_recovery_test
  COMMAND ${tests}/exporters/backup-status/real_recovery_test ${PROJECT_BINARY_DIR} PROPERTIES PROCESSORS ${lab_slots})
checks(postgres-ha_own_objectives servers exporters/postgres-ha/config.cc tests/exporters/postgres-ha/own_objectives_test
  COMMAND ${tests}/exporters/postgres-ha/own_objectives_test ${PROJECT_BINARY_DIR} PROPERTIES PROCESSORS ${lab_slots})
checks(check_labels servers alerts/src/rule_compiler/check_labels.py alerts/src/rule_sources/inhibitions.py tests/alerts/check_labels_lab
  COMMAND ${tests}/alerts/check_labels_lab ${PROJECT_BINARY_DIR})
checks(postgres-ha_lasting_sessions servers common/postgres exporters/postgres-ha/eyes exporters/postgres-ha/probe
  tests/exporters/postgres-ha/lasting_sessions_test
  COMMAND ${tests}/exporters/postgres-ha/lasting_sessions_test $<TARGET_FILE:postgres-ha-exporter>)
checks(postgres-ha_wait_events servers exporters/postgres-ha/eyes/activity.cc tests/exporters/postgres-ha/wait_events_test
  COMMAND ${tests}/exporters/postgres-ha/wait_events_test $<TARGET_FILE:postgres-ha-exporter>)
checks(postgres-ha_drop_in servers exporters/postgres-ha/probe exporters/postgres-ha/usual_exporter.cc
  tests/exporters/postgres-ha/drop_in_test COMMAND ${tests}/exporters/postgres-ha/drop_in_test ${PROJECT_BINARY_DIR})
checks(postgres-ha_cost servers common/postgres exporters/postgres-ha/eyes exporters/postgres-ha/probe tests/exporters/postgres-ha/cost_test
  COMMAND ${tests}/exporters/postgres-ha/cost_test $<TARGET_FILE:postgres-ha-exporter>)
checks(postgres-ha_probe release
  COMMAND ${tests}/exporters/postgres-ha/probe_test $<TARGET_FILE:postgres-ha-exporter>)
checks(postgres-ha_probe_versions release COMMAND ${tests}/exporters/postgres-ha/probe_versions_test
  $<TARGET_FILE:postgres-ha-exporter>)
set_tests_properties(postgres-ha_probe_versions PROPERTIES TIMEOUT 3600)
checks(newest_servers release COMMAND ${tests}/lab/run-newest ${PROJECT_BINARY_DIR})
set_tests_properties(newest_servers PROPERTIES TIMEOUT 3600)
checks(maintenance_judge tests/scenarios/maintenance COMMAND ${tests}/scenarios/maintenance/judge_test.py)
checks(fake_pihole tests/lab/fake_pihole tests/lab/pihole_test tests/exporters/pihole/fixtures COMMAND ${tests}/lab/pihole_test)
checks(fake_pihole_dns tests/lab/fake_pihole tests/lab/pihole_dns_test COMMAND ${tests}/lab/pihole_dns_test)
checks(service_page servers common/app common/pages common/topology tests/common/service_page
  COMMAND ${tests}/common/service_page ${PROJECT_BINARY_DIR})
checks(pages_in_browser ${lab} exporters/redis-sentinel alerts/runbooks tests/common/browser_test
  COMMAND ${tests}/common/browser_test ${PROJECT_BINARY_DIR} PROPERTIES PROCESSORS ${lab_slots})
checks(tests_run always COMMAND ${tests}/tools/run_test)
checks(tests_changed always COMMAND ${tests}/tools/changed_test ${PROJECT_BINARY_DIR})
checks(tests_suites always COMMAND ${tests}/tools/suite_test)
checks(tests_lint tests/lint tests/tools COMMAND ${tests}/tools/lint_test)
# The lab itself starts three at once, which is no quiet neighbour.
checks(lab servers tests/lab tests/rig COMMAND ${tests}/lab/lab_test.sh)
set_tests_properties(lab PROPERTIES RUN_SERIAL ON)
# The example of two sites, as it is, and with mistakes in it. They wait most of the time.
foreach(incident down lost)
  checks(sites_${incident} servers packaging/compose tests/packaging/compose/two-sites
    COMMAND ${tests}/packaging/compose/two-sites/run ${incident})
endforeach()
checks(sites_faults servers tests/packaging/compose/two-sites COMMAND ${tests}/packaging/compose/two-sites/faults)
checks(sites_ended_pages servers packaging/compose alerts/src/rule_installer/wiring.py tests/packaging/compose/two-sites
  COMMAND ${tests}/packaging/compose/two-sites/ended-pages)
checks(sites_returning_link servers packaging/compose alerts/src/rule_installer/wiring.py tests/packaging/compose/two-sites
  COMMAND ${tests}/packaging/compose/two-sites/returning-link)
checks(sites_restarts servers packaging/compose alerts/src/rule_installer/wiring.py tests/packaging/compose/two-sites
  COMMAND ${tests}/packaging/compose/two-sites/restarts)
checks(compose_firewall servers packaging/compose tests/packaging/compose/firewall_test COMMAND ${tests}/packaging/compose/firewall_test)
checks(compose_example programs COMMAND ${tests}/packaging/compose/reference-design/example_test ${PROJECT_BINARY_DIR})

# The release gate leaves these out, because one of its tests contains each of them.
set_property(TEST lint alerts_behaviour alerts_changed alerts_changed_mistakes alerts_changed_pairs alerts_changed_holds
  alerts_changed_pruning scrape_phases_changed incidents_installed incidents_returns dashboards dashboards_queries
  APPEND PROPERTY LABELS subset)

# ctest starts the longest tests first, and tools/select adds up their times.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS tools/seconds.txt)
file(STRINGS tools/seconds.txt rows REGEX "^[a-z]")
foreach(row ${rows})
  separate_arguments(row UNIX_COMMAND ${row})
  list(POP_FRONT row name seconds)
  if(TEST ${name})
    set_property(TEST ${name} PROPERTY COST ${seconds})
  endif()
endforeach()

add_executable(core_bench bench/core_bench.cc)
target_link_libraries(core_bench PRIVATE flags common prometheus-cpp::core)
