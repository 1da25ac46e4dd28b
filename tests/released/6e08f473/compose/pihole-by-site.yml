# The Pi-hole exporter runs only on-premise. The cloud would reach the Pi-holes through the on-premise host, and so report
# them as down whenever that host is.
services:
  on-premise: {scale: "0${PIHOLE_1:+1}"}
  cloud: {scale: 0}
