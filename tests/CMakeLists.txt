# The tests that any user can run, without servers or downloads. suites.cmake has all others.

# Tests are not optimised, which halves their compile time. Sanitizers and simulations would be too slow that way.
add_library(test_flags INTERFACE)
target_link_libraries(test_flags INTERFACE flags GTest::gtest GTest::gmock GTest::gtest_main)
target_compile_definitions(test_flags INTERFACE SOURCE_DIR="${PROJECT_SOURCE_DIR}" $<$<BOOL:${SANITIZE}>:SANITIZED>)
target_compile_options(test_flags INTERFACE $<IF:$<BOOL:${SANITIZE}$<TARGET_PROPERTY:OPTIMISED>>,-O1,-O0>)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # False alarms: on std::optional, and that _FORTIFY_SOURCE does nothing without optimisation.
  target_compile_options(test_flags INTERFACE -Wno-maybe-uninitialized -Wno-cpp)
endif()
set(CMAKE_UNITY_BUILD_BATCH_SIZE 40)  # The headers of a test cost as much as its code.
precompile(test_headers test_flags <regex> <random> <gmock/gmock.h> <gtest/gtest.h>)

add_custom_target(unit)  # It builds the programs of the tests with that label.

# checks(NAME LABEL... COMMAND WORD... [PROPERTIES NAME VALUE...]): a test. README.md explains the labels.
function(checks name)
  cmake_parse_arguments(PARSE_ARGV 1 the "" "" "COMMAND;PROPERTIES")
  add_test(NAME ${name} COMMAND ${the_COMMAND})
  set_tests_properties(${name} PROPERTIES LABELS "${the_UNPARSED_ARGUMENTS}" ${the_PROPERTIES})
  if("unit" IN_LIST the_UNPARSED_ARGUMENTS)
    list(GET the_COMMAND 0 program)
    add_dependencies(unit ${program})
  endif()
  # GoogleTest and unittest only print that they skip a case. A script that skips everything exits with 77.
  if(SKIPS_FAIL)
    set_tests_properties(${name} PROPERTIES FAIL_REGULAR_EXPRESSION "\\[  SKIPPED \\];OK \\(skipped=")
  else()
    set_tests_properties(${name} PROPERTIES SKIP_RETURN_CODE 77)
  endif()
endfunction()

add_subdirectory(fuzz)
if(NOT BUILD_TESTING)
  return()
endif()

file(GLOB sources CONFIGURE_DEPENDS support/*.cc)
add_library(test_kit STATIC ${sources})
target_link_libraries(test_kit PUBLIC test_flags common OpenSSL::SSL OpenSSL::Crypto ZLIB::ZLIB Threads::Threads)
precompiled(test_kit test_headers)
# A lab test that waits for the exporter parses its page many times a second.
set_source_files_properties(support/page.cc PROPERTIES COMPILE_OPTIONS -O2 SKIP_PRECOMPILE_HEADERS ON)

# The programs that link this wait on a simulated clock. The sanitizers keep the real one, and allow for that with kSlower.
add_library(simulated_clock INTERFACE)
if(NOT SANITIZE)
  add_library(simulated_clock_code OBJECT support/clock/simulated_clock.cc)
  target_link_libraries(simulated_clock_code PRIVATE flags)
  target_link_libraries(simulated_clock INTERFACE $<TARGET_OBJECTS:simulated_clock_code> ${CMAKE_DL_LIBS})
  add_dependencies(simulated_clock simulated_clock_code)
endif()

# unit_tests(FOLDER SHARDS): the tests of the library in FOLDER, as the programs NAME_test and NAME_simulation_test. The
# tests mostly wait, so `ctest -j` runs their shards side by side. The simulations are optimised, and use the real clock.
function(unit_tests folder shards)
  cmake_path(GET folder FILENAME name)
  file(GLOB sources CONFIGURE_DEPENDS ${folder}/*_test.cc)
  file(GLOB simulations CONFIGURE_DEPENDS ${folder}/simulation_test.cc ${folder}/*_property_test.cc)
  if(simulations)
    list(REMOVE_ITEM sources ${simulations})
    add_executable(${name}_simulation_test ${simulations})
    target_link_libraries(${name}_simulation_test PRIVATE test_kit library::${name})
    set_target_properties(${name}_simulation_test PROPERTIES OPTIMISED 1)
    precompiled(${name}_simulation_test product_headers)
    checks(${name}_simulation_short unit COMMAND ${name}_simulation_test PROPERTIES ENVIRONMENT SIMULATION_STRIDE=13)
  endif()
  add_executable(${name}_test ${sources} ${CMAKE_CURRENT_BINARY_DIR}/fuzz/${name}_replay.cc)
  target_link_libraries(${name}_test PRIVATE simulated_clock test_kit library::${name})
  # Of an inline function, the linker takes the first copy. With those of the tests, the library runs five times as long.
  target_link_options(${name}_test PRIVATE "LINKER:--whole-archive,$<TARGET_FILE:library::${name}>,--no-whole-archive")
  precompiled(${name}_test test_headers)
  foreach(shard RANGE 1 ${shards})
    math(EXPR index "${shard} - 1")
    checks(${name}_${shard} unit COMMAND ${name}_test)
    set_property(TEST ${name}_${shard} PROPERTY ENVIRONMENT GTEST_TOTAL_SHARDS=${shards} GTEST_SHARD_INDEX=${index})
  endforeach()
endfunction()

unit_tests(common 6)
unit_tests(exporters/pihole 6)
unit_tests(exporters/redis-sentinel 2)
unit_tests(exporters/postgres-ha 2)
unit_tests(exporters/backup-status 2)
unit_tests(exporters/site-probe 2)
unit_tests(exporters/sentinelctl 1)

add_executable(test-exporter common/test_exporter.cc)
target_link_libraries(test-exporter PRIVATE simulated_clock flags common)
precompiled(test-exporter product_headers)
add_dependencies(common_test test-exporter)
target_compile_definitions(common_test PRIVATE TEST_EXPORTER="$<TARGET_FILE:test-exporter>")
target_link_libraries(common_test PRIVATE PkgConfig::SECCOMP)
target_sources(pihole_test PRIVATE exporters/pihole/fake_pihole.cc)
target_sources(postgres-ha_test PRIVATE exporters/postgres-ha/replay.cc)
target_sources(postgres-ha_simulation_test PRIVATE exporters/postgres-ha/replay.cc)

if(ALL_TESTS)
  include(suites.cmake)
endif()
