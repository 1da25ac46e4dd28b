# shellcheck shell=bash
# What tests/run and tests/tools/gate/run share: building a preset, and running its tests. They start in the top folder.

jobs=$(nproc)
# shellcheck disable=SC2034  # The scripts use it.
pool=$((4 * jobs + 1))  # Most tests wait.

declare -A build_minutes=([test]='10 to 20' [edit]='20 to 30' [gate]='30 to 45' [address]='40 to 60' [thread]='20 to 40' [fuzz]='15 to 30')

say() { printf '\n== %s (%d s)\n' "$*" "$SECONDS"; }

# compile PRESET: builds everything of that preset, and sets $build to its folder.
compile() {
  local options=(-DWERROR="${CI:-OFF}" -DSKIPS_FAIL="${SKIPS_FAIL:-${CI:-OFF}}")
  ! command -v ccache >/dev/null || options+=(-DCMAKE_CXX_COMPILER_LAUNCHER=ccache)
  build=build-$1
  say "building in $build"
  mkdir -p "$build"
  cmake --preset "$1" "${options[@]}" >"$build/cmake.log" || { cat "$build/cmake.log" && exit 1; }
  packaging/compile "$build" "${build_minutes[$1]}" -j "$jobs"
}

# any LABEL...: the pattern for these labels.
any() { (IFS='|' && echo "^($*)\$"); }

# subjects_of <FILES: prints the labels of tests/suites.cmake that are one of these files, or a folder above one.
subjects_of() {
  awk -F/ '{ path = $1; print path; for (i = 2; i <= NF; ++i) print path = path "/" $i }' | sort -u |
    comm -12 - <(ctest --test-dir "$build" --print-labels | sed -n 's/^  //p' | sort)
}

# names_of OPTION...: prints the tests that these options of ctest select.
names_of() { ctest --test-dir "$build" --show-only "$@" | sed -n 's/^ *Test *#[0-9]*: //p'; }

# daily_tests SUBJECT...: prints the tests of these subjects, and those that CI always runs, except for labs.
daily_tests() {
  {
    names_of -L "$(any unit basic always programs)" -LE "$(any lab)"
    (($# == 0)) || names_of -L "$(any "$@")"
  } | sort -u
}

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
