#!/bin/bash
# The image's `muster`. `docker compose exec` bypasses start.sh, so this takes the token that start.sh has chosen.
if [ -z "${MUSTER_TOKEN:-}" ] && [ -r /run/muster/token ]; then export MUSTER_TOKEN=$(</run/muster/token); fi
exec /usr/local/bin/muster "$@"
