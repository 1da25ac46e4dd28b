public: {url: "http://www.site.test:9/"}
sites: [{name: on-premise, addresses: [127.0.0.11], provider_url: "http://127.0.0.1:9/", checks: [{name: backend, url: "http://127.0.0.1:9/"}]},
        {name: cloud, addresses: [127.0.0.2]}]
resolvers: [{name: authoritative, address: "127.0.0.1:9", role: authoritative},
            {name: cache1, address: "127.0.0.1:9"}, {name: cache2, address: "127.0.0.1:9"}, {name: pinned, address: "127.0.0.1:9"}]
