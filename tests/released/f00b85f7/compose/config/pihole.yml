# All keys: ../../examples/pihole.yml
include: shared.yml
piholes:
  - {name: pihole1, dns: "${PIHOLE_1}", api: {url: "http://${PIHOLE_1}", password: "${PIHOLE_PASSWORD}"}}
  - {name: pihole2, dns: "${?PIHOLE_2}", api: {url: "http://${PIHOLE_2}", password: "${PIHOLE_PASSWORD}"}}
  - {name: pihole3, dns: "${?PIHOLE_3}", api: {url: "http://${PIHOLE_3}", password: "${PIHOLE_PASSWORD}"}}
