piholes:
  - {name: pihole1, dns: "127.0.0.1:9102", api: {url: "http://127.0.0.1:9101", password: x}}
  - {name: pihole2, dns: "127.0.0.1:9112", api: {url: "http://127.0.0.1:9111", password: x}}
  - {name: pihole3, dns: "127.0.0.1:9122", api: {url: "http://127.0.0.1:9121", password: x}}
intervals: {dns: 2s}
