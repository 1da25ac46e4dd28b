# What site-probe of compose.yml watches. Every key: ../site-probe.yml
public: {url: "https://www.example.org/"}
sites:
  - {name: on-premise, addresses: [203.0.113.10]}
  - {name: cloud, addresses: [198.51.100.20]}
