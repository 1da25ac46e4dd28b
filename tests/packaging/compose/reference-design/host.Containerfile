# The root file system of both hosts.
FROM docker.io/library/debian:13-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends systemd-sysv dbus sudo procps iproute2 iptables nftables \
      docker.io docker-cli docker-compose wireguard-go wireguard-tools \
 && rm -f /usr/sbin/policy-rc.d && : >/etc/machine-id
# The test's hosts share their kernel, and have no console.
RUN systemctl mask systemd-sysctl systemd-modules-load systemd-binfmt console-getty apt-daily.timer apt-daily-upgrade.timer fstrim.timer \
 && mkdir -p /var/lib/docker /var/lib/disk /var/backups/sentinel/postgres
# One host uses this newer Compose instead of Debian's.
COPY docker-compose /opt/cli-plugins/
COPY minio /usr/local/bin/
