public: {url: "https://www.example.org/", authorization_file: "${SECRET_FILE}"}
sites: [{name: on-premise, addresses: [192.0.2.1]}]
target_files: [{files: [/nonexistent/web-*.yml], kind: tcp, port: 443, prefix: ""}]
proxy: {url: "http://proxy.example.org:3128", user: monitor, password_file: "${SECRET_FILE}"}
include: shared.yml
