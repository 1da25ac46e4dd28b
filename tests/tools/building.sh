# shellcheck shell=bash
# What tests/run and tests/tools/gate/run share: building a preset, and running its tests. They start in the top folder.

jobs=$(nproc)
# shellcheck disable=SC2034  # The scripts use it.
pool=$((4 * jobs + 1))  # Most tests wait.

declare -A build_minutes=([test]='10 to 15' [edit]='20 to 30' [gate]='30 to 45' [address]='40 to 60' [thread]='20 to 40' [fuzz]='15 to 30')

say() { printf '\n== %s (%d s)\n' "$*" "$SECONDS"; }

# compile PRESET [TARGET]: builds that target of the preset, or everything, and sets $build to its folder.
compile() {
  local options=(-DWERROR="${CI:-OFF}" -DSKIPS_FAIL="${SKIPS_FAIL:-${CI:-OFF}}")
  # Without these settings, ccache keeps nothing that uses a precompiled header.
  ! command -v ccache >/dev/null || options+=("-DCMAKE_CXX_COMPILER_LAUNCHER=env;CCACHE_SLOPPINESS=pch_defines,time_macros;ccache")
  build=build-$1
  say "building in $build"
  mkdir -p "$build"
  cmake --preset "$1" "${options[@]}" >"$build/cmake.log" || { cat "$build/cmake.log" && exit 1; }
  packaging/compile "$build" "${build_minutes[$1]}" -j "$jobs" "${@:2}"
}

# any LABEL...: the pattern for these labels.
any() { (IFS='|' && echo "^($*)\$"); }

# check AT_ONCE OPTION...: runs the tests that these options of ctest select. --part K/N takes the Kth of N parts of them.
check() {
  local status=0 log=$build/Testing/Temporary/LastTest.log options=()
  while (($#)); do
    if [[ $1 == --part ]]; then
      options+=(-I "${2%/*},,${2#*/}")
      shift
    else
      options+=("$1")
    fi
    shift
  done
  # Without --timeout, a test that has no limit of its own could hang until the runner ends, and print nothing.
  ctest --test-dir "$build" --output-on-failure --no-tests=error --timeout 10800 -j "${options[@]}" || status=$?
  [[ ! -e $log ]] || tests/tools/summary "$log"
  return "$status"
}
