# resolvers.bad.yml:10:24: address: not an address: '10.0.0.2:x' (like 10.0.0.2)
# resolvers.bad.yml:11:12: name: resolver 'a' is given twice
# resolvers.bad.yml:11:40: role: not clients, authoritative or other: 'client'
# resolvers.bad.yml:12:5: key 'address' is missing
# resolvers.bad.yml:13:45: name: anchor 'a' is given twice
# resolvers.bad.yml:13:81: ping: 10.0.0.1 belongs to site 'one': an anchor must respond while that site is down
public: {url: "https://shop.example/ready"}
sites: [{name: one, addresses: 10.0.0.1}]
resolvers:
  - {name: a, address: "10.0.0.2:x"}
  - {name: a, address: 10.0.0.3, role: client}
  - {name: b}
anchors: [{name: a, ping: 10.0.0.4}, {name: a, ping: 10.0.0.5}, {name: b, ping: 10.0.0.1}]
