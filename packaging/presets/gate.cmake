# All tests and benchmarks, on the programs as users get them: cmake -C packaging/presets/gate.cmake -B build-gate
set(CMAKE_BUILD_TYPE Release CACHE STRING "")
set(ALL_TESTS ON CACHE BOOL "")
