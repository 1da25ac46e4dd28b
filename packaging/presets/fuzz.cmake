# The libFuzzer programs: cmake -C packaging/presets/fuzz.cmake -B build-fuzz
include(${CMAKE_CURRENT_LIST_DIR}/release.cmake)
set(CMAKE_CXX_COMPILER clang++ CACHE STRING "")
set(FUZZ ON CACHE BOOL "")
set(SANITIZE address CACHE STRING "")
