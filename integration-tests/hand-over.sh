#!/usr/bin/env bash
# Kills one of two kafkajs consumers with -9, and prints how long its partitions stood still: once with Muster's
# hand-over, and once left to the broker. It reads the topic muster.drill.hand-over, which stays. No other member is harmed.
#
#   integration-tests/hand-over.sh [--help]
#
#   BASE_URL           the gateway (http://127.0.0.1:8080)
#   KAFKA_BROKERS      beside `npm start`: the brokers in the coordinators' groups.kafka
#   HAND_OVER_MS_MAX   time limit from the kill until the partitions are read again (6000)
#
# The compose stack needs no settings. Elsewhere the coordinators need groups.kafka and groups.removeCrashed.
# Exit codes: 0 all checks passed, 1 one failed, 2 wrong usage, 3 no cluster answers or it cannot be controlled.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.sh"

case ${1:-} in
  '') ;;
  --help | -h) print_help "$0"; exit 0 ;;
  *) usage_error "There is no option $1" ;;
esac

require_cluster
if [ "$MODE" = compose ]; then
  brokers=kafka:9092 gateway=http://127.0.0.1:8080
else
  brokers=${KAFKA_BROKERS:-} gateway=$BASE_URL
fi
if [ -z "$brokers" ]; then
  echo 'This script needs Kafka: start the compose stack, or set KAFKA_BROKERS to the brokers in groups.kafka.' >&2
  exit "$EXIT_NO_CLUSTER"
fi

cd "$root"
node_inside --input-type=module - "$gateway" "$brokers" "${HAND_OVER_MS_MAX:-6000}" <"$here/lib/hand-over.mjs" | print_findings
title 'All checks passed.'
