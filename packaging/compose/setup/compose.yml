# ../prepare and ../check start `run` from here, because a wrong value can keep Compose from reading ../compose.yml at all.
name: sentinel-setup
services:
  setup:
    image: sentinel-setup
    build: {context: ., dockerfile: Containerfile}
    pull_policy: never
    network_mode: host
    env_file: ${VALUES:-../.env}
    entrypoint: [/suite/packaging/compose/setup/run]
    volumes: ["../../..:/suite:ro", "/:/host:ro"]
