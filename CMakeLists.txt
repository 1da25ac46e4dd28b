cmake_minimum_required(VERSION 3.25)
project(sentinel-exporters VERSION 0.10.0 LANGUAGES CXX)

option(BUILD_TESTING "Build the tests, if googletest is installed" ON)
option(ALL_TESTS "Add the tests that need servers, root, git, npm or micromamba" OFF)
option(SKIPS_FAIL "A test that cannot run here fails" OFF)
option(FUZZ "Build libFuzzer programs (clang)" OFF)
option(WERROR "Warnings are errors" OFF)
option(PORTABLE "Build for packaging/portable/build, which bundles the libraries" OFF)
set(all_exporters postgres-ha redis-sentinel pihole backup-status site-probe sentinelctl)
set(EXPORTERS "${all_exporters}" CACHE STRING "The programs to build, separated by semicolons")
foreach(name ${EXPORTERS})
  if(NOT name IN_LIST all_exporters)
    message(FATAL_ERROR "EXPORTERS: there is no exporter '${name}'. Choose from ${all_exporters}")
  endif()
endforeach()
if("backup-status" IN_LIST EXPORTERS AND NOT "sentinelctl" IN_LIST EXPORTERS)
  list(APPEND EXPORTERS sentinelctl)  # It provides the drills.
endif()
set(SANITIZE "" CACHE STRING "address (with undefined), or thread")
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()
set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_FLAGS_RELEASE "-O2")
# The build type Quick is for tests/run. It halves the compile time with less optimisation and precompiled headers.
# Release is what users get, and has no such headers, so it also notices a missing #include.
if(NOT CMAKE_CXX_FLAGS_QUICK)
  set(CMAKE_CXX_FLAGS_QUICK "-O1")
endif()
if(CMAKE_BUILD_TYPE STREQUAL "Quick")
  # All users of a precompiled header must agree on these. hiredis asks for the second.
  add_compile_options(-fPIE -D_FILE_OFFSET_BITS=64)
  add_compile_options($<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=1000000>)  # In kB. GCC collects its garbage at twice that.
else()
  # CMake would compile the libraries with -fPIC, under which GCC inlines no function that another library could replace.
  add_compile_options(-fPIE)
endif()
include(GNUInstallDirs)

# Most of a file's compile time is its headers, so the files of a folder are compiled a few at once. Names
# therefore differ within a folder, also in anonymous namespaces. OFF compiles each file by itself.
if(NOT DEFINED CMAKE_UNITY_BUILD)
  set(CMAKE_UNITY_BUILD ON)
endif()
set(CMAKE_UNITY_BUILD_BATCH_SIZE 10 CACHE STRING "How many files are compiled at once")
option(UNITY_EXPORTERS "OFF compiles each file of exporters/ by itself, so that a changed one is rebuilt quickly" ON)

# Every compiler and linker flag of the project.
add_library(flags INTERFACE)
target_include_directories(flags INTERFACE ${PROJECT_SOURCE_DIR})
target_compile_options(flags INTERFACE -Wall -Wextra -Wshadow -Wnon-virtual-dtor -fno-omit-frame-pointer)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # False alarms: of g++ 12 on std::string, and on files that are compiled together.
  target_compile_options(flags INTERFACE -Wno-restrict -Wno-subobject-linkage)
  if(CMAKE_BUILD_TYPE STREQUAL "Quick")
    # These need the analysis of -O2, and are false alarms below it. Release keeps them.
    target_compile_options(flags INTERFACE -Wno-array-bounds -Wno-maybe-uninitialized -Wno-stringop-overflow
      -Wno-stringop-overread)
  endif()
  if(CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 14)
    target_compile_options(flags INTERFACE -Wno-free-nonheap-object)  # A false alarm on an inlined destructor.
  endif()
endif()
if(WERROR)
  target_compile_options(flags INTERFACE -Werror)
endif()
if(SANITIZE STREQUAL "address")
  target_compile_options(flags INTERFACE -fsanitize=address,undefined -fno-sanitize-recover=all -O1 -g1)
  target_link_options(flags INTERFACE -fsanitize=address,undefined)
elseif(SANITIZE STREQUAL "thread")
  target_compile_options(flags INTERFACE -fsanitize=thread -O1 -g1)
  target_link_options(flags INTERFACE -fsanitize=thread)
  # The programs end without joining their threads, as they promise, so that is no leak. InodeOf asks the kernel whether a
  # descriptor has been reused, so it meets those of other threads by design. Abseil is not instrumented, so the sanitizer
  # misses the atomic reference count of absl::Status, and reports a race when the last copy frees the message. The options
  # are linked in, because many tests start a program with an empty environment.
  file(CONFIGURE OUTPUT tsan_options.cc CONTENT [[
    extern "C" const char* __tsan_default_options() { return "report_thread_leaks=0"; }
    extern "C" const char* __tsan_default_suppressions() { return "race:^InodeOf(\nrace:^absl::*::Status::Unref("; }]])
  add_library(tsan_options OBJECT ${CMAKE_CURRENT_BINARY_DIR}/tsan_options.cc)
  target_link_libraries(flags INTERFACE $<TARGET_OBJECTS:tsan_options>)
else()
  target_compile_options(flags INTERFACE -D_GLIBCXX_ASSERTIONS $<$<CXX_COMPILER_ID:GNU>:-ftrivial-auto-var-init=zero>)
  if(NOT CMAKE_BUILD_TYPE STREQUAL "Quick")
    target_compile_options(flags INTERFACE -fstack-protector-strong -fstack-clash-protection
      $<IF:$<STREQUAL:${CMAKE_SYSTEM_PROCESSOR},aarch64>,-mbranch-protection=standard,-fcf-protection>)
  endif()
  if(CMAKE_BUILD_TYPE STREQUAL "Release")
    target_compile_options(flags INTERFACE -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=3 -fno-plt)
  endif()
  target_link_options(flags INTERFACE -pie -Wl,-z,relro,-z,now,--as-needed)
endif()

if(SANITIZE AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  target_compile_options(flags INTERFACE -Wno-maybe-uninitialized)  # False alarms on std::regex and std::optional.
endif()

if(FUZZ)
  target_compile_options(flags INTERFACE -fsanitize=fuzzer-no-link)
endif()

include(packaging/dependencies.cmake)

# precompiled(TARGET OWNER): in a Quick build, TARGET uses the precompiled header of OWNER.
function(precompiled target owner)
  if(CMAKE_BUILD_TYPE STREQUAL "Quick")
    target_precompile_headers(${target} REUSE_FROM ${owner})
  endif()
endfunction()
# precompile(OWNER LIBRARY HEADER...): the standard headers and these, compiled with the flags of LIBRARY.
function(precompile owner library)
  if(CMAKE_BUILD_TYPE STREQUAL "Quick")
    file(CONFIGURE OUTPUT ${owner}.cc CONTENT "")
    add_library(${owner} OBJECT ${CMAKE_CURRENT_BINARY_DIR}/${owner}.cc)
    target_link_libraries(${owner} PRIVATE ${library})
    target_precompile_headers(${owner} PRIVATE <algorithm> <chrono> <cmath> <condition_variable> <deque> <filesystem>
      <fstream> <functional> <map> <memory> <mutex> <optional> <set> <sstream> <string> <thread> <unordered_map>
      <variant> <vector> <absl/status/statusor.h> <absl/strings/str_format.h> ${ARGN})
  endif()
endfunction()
precompile(product_headers flags)

# Given, or from git: 0.1.0+202612240134.509139b~deb12, and 509139b.
if(NOT PACKAGE_VERSION)
  execute_process(COMMAND packaging/version ${PROJECT_VERSION} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
    OUTPUT_VARIABLE versions OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  list(GET versions 0 PACKAGE_VERSION)
  list(GET versions 1 REVISION)
endif()

file(GLOB_RECURSE common_sources CONFIGURE_DEPENDS common/*.cc)
list(FILTER common_sources EXCLUDE REGEX "/common/postgres/[^/]*$")
foreach(source ${common_sources})
  cmake_path(GET source PARENT_PATH folder)
  cmake_path(GET folder FILENAME group)
  set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${group})
endforeach()
# A program has the metrics and the libraries of the object files that it links. These files are compiled alone, so that
# an exporter without services has none of their metrics, and sentinelctl does without the web server.
set_source_files_properties(
  common/app/flags.cc
  common/forecast/difference_metrics.cc
  common/forecast/forecast_metrics.cc
  common/forecast/without.cc
  common/http/handler_threads.cc
  common/http/headers.cc
  common/http/messages.cc
  common/http/server.cc
  common/metric_page.cc
  common/verdict/cause.cc
  common/verdict/downtime.cc
  common/verdict/failed_machines.cc
  common/verdict/service.cc
  common/verdict/service_changes.cc
  common/verdict/service_day.cc
  common/verdict/service_state.cc
  common/verdict/service_stories.cc
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
# The runbooks are part of every program: common/pages/runbooks.h.
file(GLOB runbooks CONFIGURE_DEPENDS alerts/runbooks/*.md alerts/runbooks/procedures/*.md)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${runbooks})
set(runbook_texts "")
foreach(runbook ${runbooks})
  file(RELATIVE_PATH name ${PROJECT_SOURCE_DIR}/alerts/runbooks ${runbook})
  string(REGEX REPLACE "[.]md$" "" name ${name})
  file(READ ${runbook} text)
  string(APPEND runbook_texts "{\"${name}\", R\"runbook(${text})runbook\"},\n")
endforeach()
file(READ common/pages/page.js page_script)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS common/pages/page.js)
configure_file(common/pages/runbooks.cc.in ${PROJECT_BINARY_DIR}/runbooks.cc @ONLY)
add_library(common STATIC ${common_sources} ${PROJECT_BINARY_DIR}/runbooks.cc)
add_library(library::common ALIAS common)
set_target_properties(common PROPERTIES UNITY_BUILD_MODE GROUP)
precompiled(common product_headers)
target_include_directories(common SYSTEM PRIVATE ${RAPIDJSON_HEADERS} ${BOOST_HEADERS})
set_source_files_properties(common/app/self.cc exporters/sentinelctl/main.cc PROPERTIES COMPILE_DEFINITIONS
  "VERSION=\"${PROJECT_VERSION}\";REVISION=\"${REVISION}\"")
target_link_libraries(common PUBLIC flags absl::status absl::statusor absl::str_format absl::strings absl::time
  PRIVATE Threads::Threads CURL::libcurl OpenSSL::SSL OpenSSL::Crypto ZLIB::ZLIB yaml-cpp
  prometheus-cpp::core ${CMARK_EXTENSIONS} ${CMARK} ${CRYPT} resolv)
# This folder is a library of its own, so that the other exporters need libpq neither to build nor to run.
if(TARGET PostgreSQL::PostgreSQL)
  add_library(common-postgres STATIC common/postgres/session.cc)
  target_link_libraries(common-postgres PUBLIC common PRIVATE PostgreSQL::PostgreSQL)
  precompiled(common-postgres product_headers)
endif()

# program(NAME PROGRAM LIBRARY DEPENDENCY...): all of exporters/NAME as the target LIBRARY, with main.cc as PROGRAM.
# The tests find each library by the name of its folder, as library::NAME.
function(program name program library)
  if(NOT name IN_LIST EXPORTERS)
    return()
  endif()
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS exporters/${name}/*.cc)
  list(FILTER sources EXCLUDE REGEX "/main\\.cc$")
  add_library(${library} STATIC ${sources})
  add_library(library::${name} ALIAS ${library})
  target_link_libraries(${library} PUBLIC common PRIVATE ${ARGN})
  precompiled(${library} product_headers)
  if(NOT UNITY_EXPORTERS)
    set_target_properties(${library} PROPERTIES UNITY_BUILD OFF)
  endif()
  add_executable(${program} exporters/${name}/main.cc)
  target_link_libraries(${program} PRIVATE ${library})
  precompiled(${program} product_headers)
  if(PORTABLE)
    target_sources(${program} PRIVATE packaging/portable/host_cas.cc)
    set_target_properties(${program} PROPERTIES INSTALL_RPATH "$ORIGIN/../lib/sentinel-exporters")
  endif()
endfunction()
# exporter(NAME DEPENDENCY...): the program NAME-exporter, and its library NAME.
function(exporter name)
  program(${name} ${name}-exporter ${name} ${ARGN})
endfunction()
exporter(postgres-ha common-postgres PostgreSQL::PostgreSQL)
exporter(redis-sentinel PkgConfig::HIREDIS)
exporter(pihole)
exporter(backup-status common-postgres OpenSSL::Crypto ZLIB::ZLIB BZip2::BZip2 PkgConfig::ZSTD PkgConfig::LZMA
  PkgConfig::LZ4 pugixml::pugixml)
exporter(site-probe)
program(sentinelctl sentinelctl sentinelctl-library PostgreSQL::PostgreSQL PkgConfig::ARCHIVE PkgConfig::SECCOMP)

include(packaging/packages.cmake)

if(PROJECT_IS_TOP_LEVEL AND (BUILD_TESTING OR FUZZ))
  find_package(GTest QUIET)
  if(NOT GTest_FOUND OR NOT EXPORTERS STREQUAL all_exporters)
    message(STATUS "The tests are left out. They need all exporters, and what `packaging/setup unit` installs.")
    return()
  endif()
  enable_testing()
  add_subdirectory(tests)
endif()
