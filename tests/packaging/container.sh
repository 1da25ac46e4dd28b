# shellcheck shell=bash
# Provides a clean Debian with its own systemd for the package tests. Source it in a private mount namespace.
kept=$(readlink -m "${RELEASES_DIR:-build-releases}")
work=$(mktemp -d)
root=$work/root
leave() {
  kill "${container-}" 2>/dev/null || true
  wait
  umount -l "$root" "$work"
  rmdir "$work"
}
trap leave EXIT

expect() {  # WHAT COMMAND...: the command must succeed within 30 s
  local what=$1 end=$((SECONDS + 30))
  until "${@:2}" >/dev/null 2>&1; do
    ((SECONDS < end)) || { echo "$0: not so: $what" >&2; inside journalctl --no-pager -n 30 >&2; exit 1; }
    read -rt 0.2 <> <(:) || true
  done
  echo "  $what"
}
inside() { nsenter -t "$init" -a -- env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin LANG=C.UTF-8 "$@"; }
declare -A ports=([postgres-ha]=10061 [redis-sentinel]=10062 [pihole]=10063 [backup-status]=10064 [site-probe]=10065)
old=tests/compatibility/releases/0.1.0-509139b
has_state_of_before() {  # EXPORTER
  inside curl -sH 'Accept: application/openmetrics-text' "127.0.0.1:${ports[$1]}/metrics" >"$work/page" &&
    [[ -s $old/state/$1.expected ]] && ! grep -vxFf "$work/page" "$old/state/$1.expected"
}

# make_root NAME RELEASE PACKAGE,...: mounts a writable copy of that Debian at $root. The original is kept as NAME.
make_root() {
  local clean=$kept/$1 release=$2 needed=$3
  if [[ $(cat "$clean/needed" 2>/dev/null) != "$needed" ]]; then
    rm -rf "$clean" "$clean.new"
    mkdir -p "$kept"
    debootstrap --variant=minbase --include="systemd-sysv,dbus,curl,procps,$needed" "$release" "$clean.new"
    : >"$clean.new/etc/machine-id"
    echo "$needed" >"$clean.new/needed"
    mv "$clean.new" "$clean"
  fi
  mount -t tmpfs tmpfs "$work"
  mkdir -p "$root" "$work"/{new,work}
  mount -t overlay overlay -o "lowerdir=$clean,upperdir=$work/new,workdir=$work/work" "$root"
}

boot() {
  systemd-nspawn -q -D "$root" --boot --private-network --register=no --keep-unit </dev/null &>"$work/console" &
  container=$!
  until init=$(pgrep -P "$container") && inside systemctl is-system-running --wait &>/dev/null; do
    kill -0 "$container" || { cat "$work/console" >&2; exit 1; }
    [[ ! ${init-} || $(inside systemctl is-system-running 2>/dev/null) != degraded ]] || break
  done
}
