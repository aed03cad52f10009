/** Probes: a direct ping, then indirect pings and a TCP ping. If all fail, the member is suspected. */
import { handleSuspect, isDeaf } from './believe.js';
import type { Input } from './effect.js';
import { isLive, type Member } from './members.js';
import type { Address, Message } from './message.js';
import { probeEveryMs } from './options.js';
import { ackPayload, measured, NO_PAYLOAD } from './round-trips.js';
import type { State } from './state.js';
import { surveyAnswered } from './surveys.js';
import { withBroadcasts } from './broadcast.js';

/** First memberlist protocol versions with these features. */
const TCP_PING_VERSION = 3;
const NACK_VERSION = 4;
/** Limit on concurrent pings for other members. Further requests are ignored. */
const PROXY_PINGS_MAX = 1024;
const CUT_OFF_INTERVALS = 3;

const versionOf = ({ versions }: Member): number => versions[1] ?? 0;

export function probeNext(state: State, nowMs: number): void {
  const { settings, members, score, timerQueue } = state;
  // Poor local health slows probing, unless the round time is fixed.
  const slowdown = settings.probeRoundMs === null ? score + 1 : 1;
  timerQueue.add(nowMs + probeEveryMs(settings, members.liveCount) * slowdown, { kind: 'probe' });
  state.zones.update(state.meta, nowMs);
  const member = nextTarget(state);
  if (member === null) return;
  const seq = state.nextSeq();
  const { name: node, incarnation } = member;
  const deadlineMs = nowMs + settings.probeDeadlineMs * slowdown;
  const late = timerQueue.add(nowMs + settings.probeTimeoutMs, { kind: 'probe-late', seq });
  const end = timerQueue.add(deadlineMs, { kind: 'probe-end', seq });
  state.probes.set(seq, { member, incarnation, sentMs: nowMs, late, end, deadlineMs, nacksExpected: 0, nacks: 0 });
  const ping: Message = { kind: 'ping', seq, node };
  // Send a suspect the suspicion, so that it can refute.
  const suspicion: Message[] =
    member.condition === 'suspect' ? [{ kind: 'suspect', node, incarnation, from: state.name }] : [];
  state.send(member, withBroadcasts(state, ping, ...suspicion));
}

function nextTarget({ zones, members, settings }: State): Member | null {
  if (!zones.isRelay) return members.nextLive(settings.probeRoundMs !== null, zones.isNear);
  const relays = zones.remoteRelays();
  return relays[Math.floor(settings.random() * relays.length)] ?? null;
}

/** No ack yet: starts indirect pings and a TCP ping. */
export function askHelpers(state: State, seq: number, nowMs: number): void {
  const probe = state.probes.get(seq);
  if (probe === undefined) return;
  const { member } = probe;
  const helpers = state.members.pick(
    state.settings.helpers,
    (other) => other !== member && other.condition === 'alive' && state.zones.isNear(other),
  );
  for (const helper of helpers) {
    const wantsNack = versionOf(helper) >= NACK_VERSION;
    if (wantsNack) probe.nacksExpected += 1;
    state.send(helper, [{ kind: 'ask-ping', seq, node: member.name, target: member.address, wantsNack }]);
  }
  if (versionOf(member) < TCP_PING_VERSION) return;
  const timeLimitMs = probe.deadlineMs - nowMs;
  state.effects.push({ kind: 'knock', to: member.address, node: member.name, seq, timeLimitMs });
}

export function knocked(state: State, { seq, result }: Extract<Input, { kind: 'knocked' }>, nowMs: number): void {
  const probe = state.probes.get(seq);
  if (probe === undefined || result === 'silent') return;
  if (result === 'refused') return failed(state, seq, nowMs, true);
  state.report({ kind: 'udp-blocked', name: probe.member.name });
  answered(state, seq, nowMs);
}

function answered(state: State, seq: number, nowMs: number): void {
  const probe = state.probes.get(seq);
  if (probe === undefined) return;
  state.probes.delete(seq);
  probe.end.task = null;
  probe.late.task = null;
  probe.member.lastSeenMs = nowMs;
  state.doubt(-1);
}

/** Ends a failed probe. Nacks from helpers show that our reception works; missing ones worsen local health. */
export function failed(state: State, seq: number, nowMs: number, isRefused = false): void {
  const probe = state.probes.get(seq);
  if (probe === undefined) return;
  state.probes.delete(seq);
  probe.end.task = null;
  const { member, incarnation, nacksExpected, nacks } = probe;
  if (!isRefused) state.doubt(nacksExpected === 0 ? 1 : nacksExpected - nacks);
  if (!isLive(member) || isCutOff(state, nowMs)) return;
  handleSuspect(state, { kind: 'suspect', node: member.name, incarnation, from: state.name }, nowMs, isRefused);
}

/** Nothing at all has arrived for a while, not even a nack, so a failed probe says more about us than about its target. */
function isCutOff(state: State, nowMs: number): boolean {
  const { probeIntervalMs, deafWaitMs } = state.settings;
  const silentMs = nowMs - state.lastReceivedAtMs;
  return isDeaf(state, nowMs) && silentMs > CUT_OFF_INTERVALS * probeIntervalMs && silentMs < deafWaitMs;
}

export function onPing(state: State, message: Extract<Message, { kind: 'ping' }>, from: Address): void {
  // Another process may have this address by now.
  if (message.node !== '' && message.node !== state.name) return;
  reply(state, from, { kind: 'ack', seq: message.seq, payload: ackPayload(state) });
}

export function onAskPing(
  state: State,
  message: Extract<Message, { kind: 'ask-ping' }>,
  from: Address,
  nowMs: number,
): void {
  if (state.proxyPings.size >= PROXY_PINGS_MAX) return;
  const { node, target, wantsNack } = message;
  const seq = state.nextSeq();
  state.proxyPings.set(seq, { to: from, seq: message.seq, wantsNack });
  state.timerQueue.add(nowMs + state.settings.probeTimeoutMs, { kind: 'proxy-end', seq });
  reply(state, target, { kind: 'ping', seq, node });
}

export function onAck(state: State, { seq, payload }: Extract<Message, { kind: 'ack' }>, nowMs: number): void {
  surveyAnswered(state, seq, 'reachedBy');
  const probe = state.probes.get(seq);
  // A later ack may have come through a helper, or waited while this process was paused.
  if (probe !== undefined && nowMs - probe.sentMs < state.settings.probeTimeoutMs)
    measured(state, probe.member, payload, nowMs - probe.sentMs);
  const proxy = state.proxyPings.get(seq);
  if (proxy === undefined) return answered(state, seq, nowMs);
  state.proxyPings.delete(seq);
  reply(state, proxy.to, { kind: 'ack', seq: proxy.seq, payload: NO_PAYLOAD });
}

export function onNack(state: State, seq: number): void {
  surveyAnswered(state, seq, 'missedBy');
  const probe = state.probes.get(seq);
  if (probe !== undefined) probe.nacks = Math.min(probe.nacksExpected, probe.nacks + 1);
}

export function proxyPingEnds(state: State, seq: number): void {
  const proxy = state.proxyPings.get(seq);
  state.proxyPings.delete(seq);
  if (proxy?.wantsNack === true) reply(state, proxy.to, { kind: 'nack', seq: proxy.seq });
}

/** Sends to an address that need not belong to a known member. */
function reply(state: State, address: Address, message: Message): void {
  state.send({ address, versions: [] }, withBroadcasts(state, message));
}
