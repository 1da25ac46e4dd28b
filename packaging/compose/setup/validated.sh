# shellcheck shell=bash
# ../prepare and ../check source this file in their folder. It ends them if .env has a wrong value.
[[ -f .env ]] || { echo "$0: there is no .env; copy example.env to .env, and fill it in" >&2 && exit 2; }
networks=$(docker network ls --format '{{.Name}}')

setup() {
  docker compose --progress quiet --file setup/compose.yml run --rm --no-TTY --env "NETWORKS=$networks" --env "EXAMPLE=$PWD" setup "$@"
}
value() { setup value "$1" </dev/null; }

VALUES=/dev/null setup syntax </dev/null
setup validate </dev/null
