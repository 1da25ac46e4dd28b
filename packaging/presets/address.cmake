# All tests, with the address sanitizer: cmake -C packaging/presets/address.cmake -B build-address
include(${CMAKE_CURRENT_LIST_DIR}/test.cmake)
set(SANITIZE address CACHE STRING "")
