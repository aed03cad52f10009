#!/usr/bin/env bash
# Starts examples/shop as members of the cluster, breaks it, and prints what Muster says. Each failure must be one problem
# whose first message names the cause. A failure takes about a minute. The cluster's receivers are notified as usual.
#
#   integration-tests/incident.sh [--listen PORT] [FAILURE...]
#   integration-tests/incident.sh --kubernetes MUSTER_IMAGE SHOP_IMAGE [FAILURE...]
#
#   FAILURE              postgres-frozen kafka-stops table-locked crash-at-start route-fails heap-leak
#                        service-killed postgres-stops poison-record (all of them)
#   --listen PORT        receive the messages of `MUSTER_NOTIFY_WEBHOOK_URL=http://127.0.0.1:PORT npm start`;
#                        without it, /cluster/problems is read at the time when a message would be due
#   --kubernetes         install the chart and the shop in a new namespace of the cluster that kubectl is set to;
#                        needs kubectl, helm, and both images as NAME:TAG
#   BASE_URL             the gateway (http://127.0.0.1:8080)
#   MUSTER_CWD           the folder where `npm start` or `muster up` was called (this repository)
#   MUSTER_AGENT_TOKEN   the token of the shop's agents, if the cluster asks for one
#
# The shop gets a PostgreSQL and a Kafka of its own. That needs Linux, npm, PostgreSQL's programs, Java 17 and Maven.
# Finds out by itself whether the cluster was started by `npm start` or by docker compose.
# Exit codes: 0 all checks passed, 1 one failed, 2 wrong usage, 3 no cluster answers or the shop cannot start.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.sh"

listen='' images=() failures=()
while [ $# -gt 0 ]; do
  case $1 in
    --help | -h) print_help "$0"; exit 0 ;;
    --listen) listen=${2:-}; is_count "$listen" || usage_error '--listen needs a port'; shift 2 ;;
    --kubernetes)
      [[ ${2:-} = *:* && ${3:-} = *:* ]] || usage_error '--kubernetes needs the images of Muster and of the shop, each as NAME:TAG'
      images=(--image "$2" --shop-image "$3"); shift 3
      ;;
    -*) usage_error "There is no option $1" ;;
    *)
      grep -qF "id: '$1'" "$root/benchmarks/src/shop/failures.ts" || usage_error "There is no failure $1"
      failures+=("$1"); shift
      ;;
  esac
done

if [ ${#images[@]} -gt 0 ]; then
  [ -z "$listen" ] || usage_error 'Pods cannot reach the port of --listen'
  note 'Installing the chart and the shop in a new namespace.'
  exec "$NODE" "$root/tools/run.cjs" --incident "${images[@]}" "${failures[@]}"
fi

require_cluster
case $MODE in
  local)
    coordinators=$(cd "${MUSTER_CWD:-$root}" && muster ps --json | json "d.filter((p) => p.role === 'coordinator').map((p) => p.httpUrl).join()")
    probe_host=127.0.0.1
    ;;
  compose)
    [ -z "$listen" ] || usage_error 'Containers cannot reach the port of --listen'
    cd "$root"
    coordinators=$(for at in 1 2 3; do echo "http://$($COMPOSE port "coordinator-$at" 8081)"; done | paste -sd,)
    # The address of this machine in the network of the containers.
    probe_host=$(docker inspect "$($COMPOSE ps -q coordinator-1)" | json 'Object.values(d[0].NetworkSettings.Networks)[0].Gateway')
    ;;
  *) echo 'The shop joins the cluster, so that must run here, by `npm start` or docker compose.' >&2; exit "$EXIT_NO_CLUSTER" ;;
esac
[ -n "$coordinators" ] || { echo 'This script needs a cluster with coordinators.' >&2; exit "$EXIT_NO_CLUSTER"; }

note 'Installing and starting the shop, its PostgreSQL and its Kafka.'
exec "$NODE" "$root/tools/run.cjs" --incident --url "$BASE_URL" --coordinators "$coordinators" --host "$probe_host" --listen "$listen" "${failures[@]}"
