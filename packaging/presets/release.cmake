# The programs as users get them, without tests: cmake -C packaging/presets/release.cmake -B build-release
set(CMAKE_BUILD_TYPE Release CACHE STRING "")
set(BUILD_TESTING OFF CACHE BOOL "")
