#!/bin/bash
# Starts a service of docker-compose.yml with what cannot stand there: secrets, which `secrets` made, its access and its zone.
set -euo pipefail

# from_file VARIABLE FILE: unless it was given, and where this service has that file.
from_file() {
  if [ -z "${!1:-}" ] && [ -r "/run/muster/$2" ]; then export "$1=$(<"/run/muster/$2")"; fi
}
from_file DATABASE_URL database/url
from_file REDIS_URL redis/url

. "$(dirname "$0")/access.sh"

# Replicas are spread over three zones by their number. It stands in the name that Docker's DNS has for their address, such as
# muster-producer-2.muster_default.
if [ -z "${MUSTER_NODE_ZONE:-}" ]; then
  name=$(getent -s dns hosts "$(hostname -i | cut -d' ' -f1)" | awk '{ print $2 }') || true
  name=${name%%.*}
  number=${name##*[!0-9]}
  zones=(zone-a zone-b zone-c)
  export MUSTER_NODE_ZONE=${zones[$(((10#${number:-1} + 2) % 3))]}
fi

exec docker-entrypoint.sh "$@"
