#!/usr/bin/env bash
# Starts a consumer on the cluster's bus, lets its handler hang, and prints who noticed, when and why; then lets it go on.
# It reads the topic muster.drill, which stays. No other member is harmed.
#
#   integration-tests/stuck-consumer.sh [--hold SECONDS]
#
#   --hold SECONDS   keep it stuck for this long, to look at `muster groups` and the page (0)
#   BASE_URL         the gateway (http://127.0.0.1:8080)
#   MUSTER_CWD       the folder where `npm start` or `muster up` was called (this repository)
#   STUCK_MS_MAX     time limit from the hang to DEGRADED (10000)
#
# Finds out by itself whether the cluster was started by `npm start` or by docker compose.
# Exit codes: 0 all checks passed, 1 one failed, 2 wrong usage, 3 no cluster answers or it cannot be controlled.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.sh"

hold=0
while [ $# -gt 0 ]; do
  case $1 in
    --help | -h) print_help "$0"; exit 0 ;;
    --hold) hold=${2:-}; is_count "$hold" || usage_error '--hold needs a number of seconds'; shift 2 ;;
    *) usage_error "There is no option $1" ;;
  esac
done

require_cluster
case $MODE in
  local)
    folder=$(cd "${MUSTER_CWD:-$root}" && pwd)
    while [ ! -f "$folder/.muster/cluster.json" ] && [ "$folder" != / ]; do folder=$(dirname "$folder"); done
    bus=embedded:$(dirname "$(json d.controlSocket <"$folder/.muster/cluster.json")")/bus.sock
    gateway=$BASE_URL
    ;;
  compose) bus=kafka://kafka:9092 gateway=http://127.0.0.1:8080 ;;
  *) echo 'This script joins the bus, so the cluster must run here, by `npm start` or docker compose.' >&2; exit "$EXIT_NO_CLUSTER" ;;
esac

cd "$root"
node_inside --input-type=module - "$gateway" "$bus" "${STUCK_MS_MAX:-10000}" "$hold" <"$here/lib/stuck-consumer.mjs" | print_findings
title 'All checks passed.'
