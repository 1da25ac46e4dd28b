find_package(GTest REQUIRED)

# Tests are not optimised, and their compiler collects its garbage late: that takes it half of the time. Sanitizers are
# too slow without.
add_library(test_flags INTERFACE)
target_link_libraries(test_flags INTERFACE flags GTest::gtest GTest::gmock GTest::gtest_main)
target_compile_definitions(test_flags INTERFACE SOURCE_DIR="${PROJECT_SOURCE_DIR}" $<$<BOOL:${SANITIZE}>:SANITIZED>)
target_compile_options(test_flags INTERFACE $<IF:$<BOOL:${SANITIZE}$<TARGET_PROPERTY:OPTIMISED>>,-O1,-O0>)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # False alarms: on std::optional, and that _FORTIFY_SOURCE does nothing without optimisation.
  target_compile_options(test_flags INTERFACE -Wno-maybe-uninitialized -Wno-cpp
    "SHELL:--param ggc-min-heapsize=1000000" "SHELL:--param ggc-min-expand=400")
endif()

precompile(test_headers test_flags <regex> <random> <gmock/gmock.h> <gtest/gtest.h>)

# In CI and with --release, a test that cannot run is a failure. GoogleTest and unittest only print that they skip a case,
# and a script that skips everything exits with 77.
function(fail_when_skipped name)
  if("$ENV{CI}" OR "$ENV{SKIPS_FAIL}")
    set_tests_properties(${name} PROPERTIES FAIL_REGULAR_EXPRESSION "\\[  SKIPPED \\];OK \\(skipped=")
  else()
    set_tests_properties(${name} PROPERTIES SKIP_RETURN_CODE 77)
  endif()
endfunction()

# Everything runs in one pool, tests/run says how much at once. Servers in labs wait most of the time, so labs come
# first, as soon as the target `labs` is there. All else is compiled beside them, and gives way to what they measure:
# one target after the other, so that its tests need not wait for the rest.
add_custom_target(labs)
set(idle ${CMAKE_CURRENT_SOURCE_DIR}/tools/idle)
function(compiles name)
  get_property(before GLOBAL PROPERTY compiled)
  add_test(NAME ${name} COMMAND ${idle} ${CMAKE_COMMAND} --build ${PROJECT_BINARY_DIR} --target ${ARGN})
  set_tests_properties(${name} PROPERTIES FIXTURES_SETUP ${name} TIMEOUT 3600 RESOURCE_LOCK ninja DEPENDS "${before}")
  set_property(GLOBAL PROPERTY compiled ${before} ${name})
endfunction()

# checks(NAME LABEL... [AFTER COMPILED|nothing] COMMAND WORD...): a test, by default after the whole build. Its labels say
# when tests/run tries it:
#   unit, rules, lint   always
#   lab                 always: an exporter on real servers
#   a path              with --release, and when a file there has changed, because this is what it tests
#   simulation          besides a path: the sanitizers run it too
#   release             with --release
#   all_rules           with --release, as a part of its own
#   servers             besides another one: --unit leaves it out
function(checks name)
  cmake_parse_arguments(PARSE_ARGV 1 the "" "AFTER" "COMMAND")
  if(NOT DEFINED the_AFTER)
    set(the_AFTER build)
  endif()
  add_test(NAME ${name} COMMAND ${the_COMMAND})
  set_tests_properties(${name} PROPERTIES LABELS "${the_UNPARSED_ARGUMENTS}" FIXTURES_REQUIRED "${the_AFTER}")
  fail_when_skipped(${name})
endfunction()

add_subdirectory(fuzz)
if(NOT BUILD_TESTING)
  return()
endif()

# test_program(NAME SOURCE...): with what all tests share (tests/support).
file(GLOB sources CONFIGURE_DEPENDS support/*.cc)
add_library(test_kit STATIC ${sources})
target_link_libraries(test_kit PUBLIC test_flags common)
precompiled(test_kit test_headers)
# A lab test that waits for the exporter parses its page many times a second.
set_source_files_properties(support/page.cc PROPERTIES COMPILE_OPTIONS -O2 SKIP_PRECOMPILE_HEADERS ON)
function(test_program name)
  add_executable(${name} ${ARGN})
  set_target_properties(${name} PROPERTIES UNITY_BUILD_BATCH_SIZE 40)  # their headers cost as much as they do
  target_link_libraries(${name} PRIVATE test_kit)
  if(NOT name MATCHES "_simulation_test$")  # These are optimised, and the precompiled header is not.
    precompiled(${name} test_headers)
  endif()
endfunction()

# Each step has enough units to keep the cores busy. The tests that wait longest come first, and the last step has none.
compiles(compile_first labs common_test pihole_test)
compiles(compile_second postgres-ha_test redis-sentinel_test backup-status_test site-probe_test)

# tests_of(NAME PARTS COMPILED LIBRARY...): tests/exporters/NAME/*_test.cc as the program NAME_test. Its tests run after
# the step COMPILED, in so many parts side by side: what takes them long is waiting.
# Only simulation_test.cc and *_property_test.cc run thousands of generated cases. They are optimised, and a program of
# their own, or the linker would take the functions that others did not optimise. It is built only when it is to run.
function(tests_of name parts compiled)
  set(folder exporters/${name})
  if(name STREQUAL "common")
    set(folder common)
  endif()
  file(GLOB sources CONFIGURE_DEPENDS ${folder}/*_test.cc)
  file(GLOB simulations CONFIGURE_DEPENDS ${folder}/simulation_test.cc ${folder}/*_property_test.cc)
  if(simulations)
    list(REMOVE_ITEM sources ${simulations})
    test_program(${name}_simulation_test EXCLUDE_FROM_ALL ${simulations})
    target_link_libraries(${name}_simulation_test PRIVATE ${name} ${ARGN})
    set_target_properties(${name}_simulation_test PROPERTIES OPTIMISED 1)
    compiles(compile_${name}_simulation ${name}_simulation_test)
    checks(${name}_simulation simulation common ${folder} tests/${folder} tests/support AFTER compile_${name}_simulation
      COMMAND ${name}_simulation_test)
  endif()
  test_program(${name}_test ${sources})
  target_link_libraries(${name}_test PRIVATE ${name} ${ARGN})
  foreach(part RANGE 1 ${parts})
    math(EXPR index "${part} - 1")
    checks(${name}_${part} unit AFTER ${compiled} COMMAND ${name}_test)
    set_tests_properties(${name}_${part} PROPERTIES ENVIRONMENT
      "GTEST_TOTAL_SHARDS=${parts};GTEST_SHARD_INDEX=${index}")
  endforeach()
endfunction()

add_executable(test-exporter common/test_exporter.cc)
target_link_libraries(test-exporter PRIVATE flags common)
tests_of(common 6 compile_first OpenSSL::SSL OpenSSL::Crypto ZLIB::ZLIB Threads::Threads prometheus-cpp::core
  PkgConfig::SECCOMP)
target_compile_definitions(common_test PRIVATE TEST_EXPORTER="$<TARGET_FILE:test-exporter>")
add_dependencies(common_test test-exporter)
tests_of(pihole 6 compile_first OpenSSL::SSL OpenSSL::Crypto Threads::Threads)
target_sources(pihole_test PRIVATE exporters/pihole/fake_pihole.cc)
tests_of(redis-sentinel 2 compile_second OpenSSL::SSL OpenSSL::Crypto Threads::Threads)
tests_of(postgres-ha 2 compile_second OpenSSL::SSL OpenSSL::Crypto)
target_sources(postgres-ha_test PRIVATE exporters/postgres-ha/replay.cc)
tests_of(backup-status 2 compile_second OpenSSL::Crypto ZLIB::ZLIB Threads::Threads)
tests_of(site-probe 2 compile_second OpenSSL::SSL OpenSSL::Crypto Threads::Threads)
tests_of(sentinelctl 1 build OpenSSL::SSL OpenSSL::Crypto)
compiles(build all)

# lab_tests_of(NAME SECONDS [LIBRARY...] [PARTS FILTER...] [SLOW TEST...]): tests/exporters/NAME/lab/*.cc as the program
# NAME_lab_test, which tries NAME-exporter on real servers (tests/lab). Each part takes so long at most, and starts
# servers of its own, beside those of the others; the last part is all that no filter names. Slow tests are for --release,
# because they wait long for what quick ones show, too.
function(lab_tests_of name seconds)
  cmake_parse_arguments(PARSE_ARGV 2 the "" "" "PARTS;SLOW")
  file(GLOB sources CONFIGURE_DEPENDS exporters/${name}/lab/*.cc)
  test_program(${name}_lab_test ${sources})
  target_link_libraries(${name}_lab_test PRIVATE ${the_UNPARSED_ARGUMENTS})
  target_compile_definitions(${name}_lab_test PRIVATE EXPORTER="$<TARGET_FILE:${name}-exporter>")
  add_dependencies(${name}_lab_test ${name}-exporter)
  add_dependencies(labs ${name}_lab_test)
  list(JOIN the_SLOW ":" slow)
  list(JOIN the_PARTS ":" named)
  set(part 0)
  foreach(filter ${the_PARTS} "*" ${slow})
    math(EXPR part "${part} + 1")
    set(test ${name}_lab_${part})
    set(label lab)
    if(filter STREQUAL "*")
      set(filter "*-${named}:${slow}")
    elseif(filter STREQUAL slow)
      set(test ${name}_lab_slow)
      set(label release)
    else()
      string(APPEND filter "-${slow}")
    endif()
    add_test(NAME ${test} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/lab/retried $<TARGET_FILE:${name}_lab_test>)
    set_tests_properties(${test} PROPERTIES LABELS ${label} TIMEOUT ${seconds} COST ${seconds} PROCESSORS 2
      ENVIRONMENT "GTEST_FILTER=${filter}")
    fail_when_skipped(${test})
  endforeach()
endfunction()

lab_tests_of(postgres-ha 1200 PostgreSQL::PostgreSQL PARTS "TruthLab.*:Routes.*:HaproxyLab.*:MemoryLab.*:EtcdLab.*"
  SLOW TruthLab.HeartbeatsOfAnotherExporterAreNoLoss)
lab_tests_of(redis-sentinel 1200 PARTS "RedisProspectsLab.*:RedisWritesLab.*:RedisFaultsLab.*:RedisDataLab.*"
  SLOW RedisLinksLab.AMadNodeCostsItsOwnSeriesAndNoMemory RedisProspectsLab.InThePauseAfterAFailedAttempt)
lab_tests_of(backup-status 1200 backup-status
  SLOW BackupZooLab.EveryValidFileRestoresCompletely Release/PhysicalBackupLab.* BackupRecipesLab.CloudNativePgRecipeWorks
  StandbyBackupLab.*)
lab_tests_of(pihole 600 SLOW PiholeSeatsLab.NeverMoreThanOneInAThousandPollsWithRestarts)
target_sources(pihole_lab_test PRIVATE exporters/pihole/fake_pihole.cc)
lab_tests_of(site-probe 400 site-probe OpenSSL::SSL OpenSSL::Crypto)
lab_tests_of(sentinelctl 1200 sentinelctl PkgConfig::SECCOMP Threads::Threads
  SLOW AsRoot/*/reduced AsRoot/*/minimal BarmanCloudLab.* PromotionLab.*)

# A failover and a failback, beside the truth of clients.
set(tests ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME site-probe_failover COMMAND ${tests}/drill/run --only sites-once
  --exporter $<TARGET_FILE:site-probe-exporter>)
set_tests_properties(site-probe_failover PROPERTIES LABELS lab TIMEOUT 400 COST 400 PROCESSORS 2)

# Recorded incidents run ten times as fast, and come first: they have the machine for themselves, but for the compiler.
# The rules compute, and give way to the labs beside them.
# Sequences of them need as long again, and tell of the rules that hold others back.
set(notifications alerts packaging/examples/alertmanager.yml tests/incidents)
checks(incidents ${notifications} AFTER nothing COMMAND ${tests}/incidents/run --single)
checks(incidents_sequences ${notifications} AFTER nothing COMMAND ${tests}/incidents/run --sequences)
cmake_host_system_information(RESULT processors QUERY NUMBER_OF_LOGICAL_CORES)
math(EXPR all_but_one "4 * ${processors}")  # of the places in the pool of tests/run
set_tests_properties(incidents incidents_sequences PROPERTIES COST 10000 PROCESSORS ${all_but_one})
checks(messages ${notifications} AFTER nothing COMMAND ${tests}/incidents/messages)
checks(incidents_installed ${notifications} tests/alerts AFTER nothing
  COMMAND ${idle} ${tests}/incidents/evaluate --quick --installation service-monitor --installation twin)
checks(alerts alerts packaging/examples tests/alerts tests/golden tests/released AFTER nothing COMMAND ${idle} ${tests}/alerts/run)
checks(alerts_and_metrics rules AFTER nothing COMMAND ${idle} ${tests}/alerts/check)
checks(month_rules alerts tests/alerts tests/month AFTER nothing COMMAND ${idle} ${tests}/month/rules)
checks(sentinelctl_commands unit AFTER compile_first COMMAND ${tests}/exporters/sentinelctl/commands_test ${PROJECT_BINARY_DIR})
checks(coverage_gaps unit AFTER compile_first COMMAND ${tests}/common/coverage_test ${PROJECT_BINARY_DIR})
checks(coverage_gaps_servers servers tests/common/coverage_test exporters/postgres-ha/coverage.cc
  exporters/redis-sentinel/coverage.cc COMMAND ${tests}/common/coverage_test ${PROJECT_BINARY_DIR} --servers)
checks(secrets unit AFTER compile_first COMMAND ${tests}/common/secrets_test ${PROJECT_BINARY_DIR})
checks(month_reports exporters/sentinelctl tests/month COMMAND ${tests}/month/reports ${PROJECT_BINARY_DIR})
checks(lint lint AFTER nothing COMMAND ${idle} ${tests}/lint)
checks(odr unit COMMAND ${tests}/tools/check-odr ${PROJECT_BINARY_DIR})
checks(released unit AFTER compile_first COMMAND ${tests}/released/check ${PROJECT_BINARY_DIR})
checks(released_probes lab AFTER nothing COMMAND ${tests}/released/probes ${PROJECT_BINARY_DIR})
checks(released_chart release AFTER nothing COMMAND ${tests}/released/chart)
checks(gate unit AFTER nothing COMMAND ${tests}/tools/gate_test)
checks(docs unit AFTER compile_first COMMAND ${tests}/docs/check ${PROJECT_BINARY_DIR})
checks(runbooks unit AFTER nothing COMMAND ${tests}/docs/runbooks)
checks(runbook_logins servers alerts/runbooks/procedures tests/docs AFTER nothing COMMAND ${tests}/docs/logins)

checks(lint_all release AFTER nothing COMMAND ${idle} ${tests}/lint --all)
checks(alerts_oldest_python release AFTER nothing COMMAND ${tests}/alerts/oldest_python_test)
checks(alerts_all all_rules AFTER nothing COMMAND ${idle} ${tests}/alerts/run --release)
checks(incidents_everywhere all_rules AFTER nothing COMMAND ${idle} ${tests}/incidents/evaluate)
checks(incidents_plain_route all_rules AFTER nothing COMMAND ${idle} ${tests}/incidents/evaluate --plain-route)
checks(sentinelctl_victoria_metrics release COMMAND ${tests}/exporters/sentinelctl/victoria_metrics_test ${PROJECT_BINARY_DIR})
checks(month_delayed all_rules AFTER nothing COMMAND ${idle} ${tests}/month/rules --delayed 1 2 3)
checks(month_mistakes all_rules AFTER nothing COMMAND ${idle} ${tests}/month/rules --mistakes)

# What has a subject of its own.
checks(dashboards dashboards tests/dashboards tests/golden COMMAND ${tests}/dashboards/run)
checks(dashboards_all_versions release AFTER nothing COMMAND ${idle} ${tests}/dashboards/run --all-versions)
checks(install packaging CMakeLists.txt COMMAND ${tests}/packaging/install_test ${PROJECT_BINARY_DIR})
checks(quickstart servers packaging/QUICKSTART.md alerts/src/patching.py alerts/src/wiring.py tests/packaging/quickstart_test
  COMMAND ${tests}/packaging/quickstart_test ${PROJECT_BINARY_DIR})
checks(demo servers packaging/demo packaging/demo.d COMMAND ${tests}/packaging/demo_test ${PROJECT_BINARY_DIR})
checks(demo_all release COMMAND ${tests}/packaging/demo_test ${PROJECT_BINARY_DIR} --all)
set_tests_properties(demo_all PROPERTIES RUN_SERIAL ON TIMEOUT 1800)
checks(scored_drill exporters/sentinelctl packaging/sentinel-backup-run tests/exporters/sentinelctl/scored-drill
  COMMAND ${tests}/exporters/sentinelctl/scored-drill/run_test ${PROJECT_BINARY_DIR})
checks(bench_judge unit AFTER nothing COMMAND ${tests}/bench/judge_test.py)
checks(forecasts_score unit AFTER nothing COMMAND ${tests}/forecasts/score_test.py)
checks(calm_judge unit AFTER nothing COMMAND ${tests}/false-alarms/judge_test.py)
checks(calm servers tests/false-alarms tests/rig COMMAND ${tests}/false-alarms/run_test ${PROJECT_BINARY_DIR})
checks(site-probe_blackbox servers tests/exporters/site-probe/blackbox_setups exporters/site-probe/probe/standard_series.cc
  COMMAND ${tests}/exporters/site-probe/blackbox_setups --build ${PROJECT_BINARY_DIR})
checks(postgres-ha_probe release
  COMMAND ${tests}/exporters/postgres-ha/probe_test $<TARGET_FILE:postgres-ha-exporter>)
checks(postgres-ha_probe_versions release COMMAND ${tests}/exporters/postgres-ha/probe_versions_test
  $<TARGET_FILE:postgres-ha-exporter>)
set_tests_properties(postgres-ha_probe_versions PROPERTIES TIMEOUT 3600)
checks(maintenance_judge tests/maintenance AFTER nothing COMMAND ${tests}/maintenance/judge_test.py)
checks(fake_pihole tests/lab/fake_pihole COMMAND ${tests}/lab/pihole_test)
checks(fake_pihole_dns tests/lab/fake_pihole COMMAND ${tests}/lab/pihole_dns_test)
checks(service_page servers common/app common/pages tests/common/service_page
  COMMAND ${tests}/common/service_page ${PROJECT_BINARY_DIR})
checks(tests_run tests/run tests/lab/retried COMMAND ${tests}/tools/run_test)
checks(tests_lint tests/lint tests/tools COMMAND ${tests}/tools/lint_test)
# The lab itself starts three at once, which is no quiet neighbour.
checks(lab servers tests/lab tests/rig COMMAND ${tests}/lab/lab_test.sh)
set_tests_properties(lab PROPERTIES RUN_SERIAL ON)
# The example of two sites, as it is, and with mistakes in it. They wait most of the time.
foreach(incident down lost)
  checks(sites_${incident} servers packaging/examples/prometheus packaging/examples/compose.yml tests/two-sites
    COMMAND ${tests}/two-sites/run ${incident})
endforeach()
checks(sites_faults servers tests/two-sites COMMAND ${tests}/two-sites/faults)

file(GLOB benches CONFIGURE_DEPENDS bench/*_bench.cc)
foreach(source ${benches})
  get_filename_component(name ${source} NAME_WE)
  add_executable(${name} ${source})
  target_link_libraries(${name} PRIVATE flags common prometheus-cpp::core)
endforeach()
