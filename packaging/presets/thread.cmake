# All tests, with the thread sanitizer: cmake -C packaging/presets/thread.cmake -B build-thread
include(${CMAKE_CURRENT_LIST_DIR}/test.cmake)
set(SANITIZE thread CACHE STRING "")
