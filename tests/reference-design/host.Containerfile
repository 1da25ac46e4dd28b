# The root file system of both hosts.
FROM docker.io/library/debian:13-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends systemd-sysv dbus sudo acl procps iproute2 iptables \
      docker.io docker-cli wireguard-go wireguard-tools \
 && rm -f /usr/sbin/policy-rc.d && : >/etc/machine-id
# The test's hosts share their kernel, and have no console.
RUN systemctl mask systemd-sysctl systemd-modules-load systemd-binfmt console-getty apt-daily.timer apt-daily-upgrade.timer fstrim.timer \
 && mkdir -p /var/lib/docker /var/lib/disk /var/backups/sentinel
COPY docker-compose /usr/local/lib/docker/cli-plugins/
COPY minio /usr/local/bin/
