# All tests, in the build that compiles fastest: cmake -C packaging/presets/test.cmake -B build-test
set(CMAKE_BUILD_TYPE Quick CACHE STRING "")
set(ALL_TESTS ON CACHE BOOL "")
set(CMAKE_UNITY_BUILD_BATCH_SIZE 40 CACHE STRING "")  # Each compiler then needs up to 2 GB.
