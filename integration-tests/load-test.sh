#!/usr/bin/env bash
# Sustained load through the gateway, posting log records and reading them, while health scores, availability and the
# detection of a killed node are watched. At the end it counts whether every acknowledged record was stored.
#
#   integration-tests/load-test.sh [--duration SECONDS] [--rate N] [--no-kill]
#
#   --duration SECONDS   how long to generate load (60)
#   --rate N             requests per second, half of them writes (20, which leaves two cores room for the restart)
#   --no-kill            do not kill a node meanwhile
#   BASE_URL             the gateway (http://127.0.0.1:8080)
#   MUSTER_CWD           the folder where `npm start` or `muster up` was called (this repository)
#   DOWN_MS_MAX          time limit from the kill to DOWN (15000)
#   AVAILABILITY_MIN     lowest share of requests that must succeed, in percent (99)
#   MUSTER_STABILISATION_PERIOD_MS   what the cluster was started with (30000)
#
# Kills one of the producers, whose siblings must take over, starts it again, and ends only when it is back in service.
# `npm start` and docker compose both run two producers; members that are still joining are waited for. With a single producer
# it kills a bare node instead, or nobody, because the loss of the only producer would just stop all writes.
# If a check fails while the machine has no CPU to spare, the last line says so.
# Exit codes: 0 all checks passed, 1 one failed, 2 wrong usage, 3 no cluster answers or it cannot be controlled.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.sh"

duration_s=60
rate=20
with_kill=true
while [ $# -gt 0 ]; do
  case $1 in
    --help | -h) print_help "$0"; exit 0 ;;
    --duration) duration_s=${2:-}; is_count "$duration_s" && [ "$duration_s" -ge 10 ] || usage_error '--duration needs a number of seconds, at least 10'; shift 2 ;;
    --rate) rate=${2:-}; is_count "$rate" && [ "$rate" -ge 1 ] || usage_error '--rate needs a number of at least 1'; shift 2 ;;
    --no-kill) with_kill=false; shift ;;
    *) usage_error "There is no option $1" ;;
  esac
done
down_ms_max=${DOWN_MS_MAX:-15000}
availability_min=${AVAILABILITY_MIN:-99}

# Sets `victim`, which stays empty if no member can be spared.
await_victim() {
  local verdict detail reported='' deadline=$((SECONDS + ADMISSION_MS_MAX / 1000))
  while true; do
    read -r verdict detail < <(status | "$NODE" "$here/lib/load-victim.mjs" 2>/dev/null || echo 'wait the gateway does not answer')
    [ "$verdict" = wait ] || break
    [ "$SECONDS" -lt "$deadline" ] || broken "no member could be killed within $((ADMISSION_MS_MAX / 1000)) s: $detail"
    [ "$detail" = "$reported" ] || note "waiting before the load begins: $detail"
    reported=$detail
    sleep 1
  done
  victim=$detail
}

# Waits until the killed member is back in service, so that the next script finds a whole cluster.
await_return() {
  local seen
  title "Return of $victim"
  case $(member_status "$victim") in
    HEALTHY | DEGRADED) ;;
    *) note 'waiting for its stabilisation period, which is longer if it failed before' ;;
  esac
  seen=$(probe follow "$BASE_URL" "$victim" --until HEALTHY,DEGRADED --within "$ADMISSION_MS_MAX" 2>/dev/null) ||
    broken "$victim is still $(json d.status <<<"$seen") $((ADMISSION_MS_MAX / 1000)) s after the load"
  kept "$(json "'$victim is ' + d.status + '; ' + d.seen.at(-1).healthyNodes + ' of ' + d.seen.at(-1).totalNodes + ' members are HEALTHY'" <<<"$seen")"
}

require_cluster
victim=''
if $with_kill; then await_victim; fi
[ -z "$victim" ] || require_control

title "Load: $rate requests/s for $duration_s s"
if $with_kill && [ -z "$victim" ]; then note 'no member is killed: that needs two running producers (see --help)'; fi
work=$(mktemp -d)
load_pid=''
stopped=''
trap '[ -z "$load_pid" ] || kill "$load_pid" 2>/dev/null || true; [ -z "$stopped" ] || start_node "$stopped" || true; rm -rf "$work"' EXIT

"$NODE" "$here/lib/make-load.mjs" "$BASE_URL" --for $((duration_s * 1000)) --rate "$rate" >"$work/load.json" &
load_pid=$!

detection=null
if [ -n "$victim" ]; then
  sleep $((duration_s / 4))
  note "kill -9 $victim"
  stopped=$victim
  kill_node "$victim" || broken "$victim could not be killed"
  detection=$(probe follow "$BASE_URL" "$victim" --until DOWN,GONE --within $((down_ms_max + 5000)) --since "$KILLED_AT_MS") || detection='{"seen":[]}'
  note "start $victim again"
  if start_node "$victim"; then stopped=''; fi
fi
while kill -0 "$load_pid" 2>/dev/null; do
  sleep 5
  kill -0 "$load_pid" 2>/dev/null || break
  note "$(status | json "(() => {
    const worst = Object.values(d.membership).filter((m) => !['LEFT', 'DOWN'].includes(m.status)).sort((a, b) => a.healthScore - b.healthScore)[0];
    // totalNodes leaves out members that are DOWN, so the killed one is named.
    const killed = d.membership['$victim'];
    return d.healthyNodes + ' of ' + d.totalNodes + ' live members HEALTHY; lowest score ' + Math.round(worst.healthScore) + ', of ' + worst.nodeId + ' (' + worst.status + ')' +
      (killed && killed.status !== 'HEALTHY' ? '; the killed one is ' + killed.status : '');
  })()" || echo 'the gateway did not answer')"
done
wait "$load_pid" || broken 'the load generator failed'
load_pid=''

printf '{"load":%s,"detection":%s,"stopped":"%s","downMsMax":%s,"availabilityMin":%s}' "$(cat "$work/load.json")" "$detection" "$stopped" "$down_ms_max" "$availability_min" | "$NODE" "$here/lib/load-report.mjs" || exit "$EXIT_BROKEN"
if [ -n "$victim" ]; then
  await_return
  title 'All checks passed.'
else
  title 'All checks passed. No member was killed, so detection was not measured.'
fi
