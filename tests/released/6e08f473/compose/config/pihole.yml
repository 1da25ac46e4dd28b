# Each is queried at port 53 of the host in its URL. All keys: ../../examples/pihole.yml
include: shared.yml
piholes:
  - {name: pihole1, api: {url: "http://${PIHOLE_1}", password: "${PIHOLE_PASSWORD}"}}
  - {name: pihole2, api: {url: "http://${?PIHOLE_2}", password: "${PIHOLE_PASSWORD}"}}
  - {name: pihole3, api: {url: "http://${?PIHOLE_3}", password: "${PIHOLE_PASSWORD}"}}
