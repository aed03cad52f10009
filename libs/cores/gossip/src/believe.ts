/**
 * SWIM's precedence rules. A higher incarnation wins. Within one incarnation, dead overrides suspect, and suspect
 * overrides alive. Only the member itself raises its incarnation, to refute.
 */
import { isLive, type Member, type Suspicion } from './members.js';
import { type Alive, type Dead, isSameAddress, isSameBytes, type Suspect } from './message.js';
import { objectionMs, suspicionTimes } from './options.js';
import type { State } from './state.js';
import { spread } from './broadcast.js';

export function aliveSelf(state: State): Alive {
  const { name, address } = state.settings;
  return { kind: 'alive', node: name, incarnation: state.incarnation, address, meta: state.meta, versions: VERSIONS };
}

/** Lowest, highest and spoken protocol version: memberlist's, then serf's. */
const VERSIONS: readonly number[] = [1, 5, 2, 2, 5, 4];
const SPOKEN_VERSION = 2;
/** How far an accusation may be ahead of the incarnation that we know. One near 2³² could never be refuted. */
const INCARNATION_LEAP_MAX = 2 ** 24;

export function handleAlive(state: State, broadcast: Alive, nowMs: number): void {
  const [lowest = SPOKEN_VERSION, highest = SPOKEN_VERSION] = broadcast.versions;
  if (lowest > SPOKEN_VERSION || highest < SPOKEN_VERSION)
    return state.report({ kind: 'incompatible', name: broadcast.node, versions: broadcast.versions });
  if (broadcast.node === state.name) return handleAliveSelf(state, broadcast, nowMs);
  const member = state.members.get(broadcast.node);
  if (member === undefined) return welcome(state, broadcast, nowMs);
  const hasMoved = !isSameAddress(member.address, broadcast.address);
  if (broadcast.incarnation <= member.incarnation) return;
  if (hasMoved && isLive(member)) {
    // A name conflict, or a move before the old process was found dead. The first process keeps the name until it is
    // gone.
    if (broadcast.incarnation <= (member.successor?.incarnation ?? 0)) return;
    member.successor = broadcast;
    spread(state, broadcast, nowMs, 'successor');
    state.report({ kind: 'name-taken', name: broadcast.node, address: broadcast.address });
    return;
  }
  const before = member.condition;
  const isNewMeta = !isSameBytes(member.meta, broadcast.meta);
  endSuspicion(member);
  member.address = broadcast.address;
  member.meta = broadcast.meta;
  if (isNewMeta) state.members.moveTo(member, state.settings.zoneOf(broadcast.meta));
  if (hasMoved) member.path = null;
  member.versions = broadcast.versions;
  member.incarnation = broadcast.incarnation;
  if (before !== 'alive') state.members.become(member, 'alive', nowMs);
  spread(state, broadcast, nowMs);
  if (before === 'dead' || before === 'left') {
    member.isLeaving = false;
    member.lastSeenMs = nowMs;
    state.report({ kind: 'member', name: member.name, is: 'joined' });
    return;
  }
  if (before === 'suspect') state.report({ kind: 'member', name: member.name, is: 'back' });
  if (isNewMeta) state.report({ kind: 'member', name: member.name, is: 'updated' });
}

function welcome(state: State, broadcast: Alive, nowMs: number): void {
  const { node: name } = broadcast;
  if (state.members.size >= state.settings.membersMax) return state.report({ kind: 'full', name });
  enter(state, broadcast, nowMs);
  spread(state, broadcast, nowMs);
  state.report({ kind: 'member', name, is: 'joined' });
}

/** Adds a member that was not known. */
export function enter(state: State, broadcast: Omit<Alive, 'kind'>, nowMs: number): void {
  const { node: name, incarnation, address, meta, versions } = broadcast;
  const early = state.earlyIntents.get(name);
  state.earlyIntents.delete(name);
  state.members.add({
    name,
    address,
    meta,
    zone: state.settings.zoneOf(meta),
    path: null,
    versions,
    incarnation,
    condition: 'alive',
    sinceMs: nowMs,
    lastSeenMs: nowMs,
    suspicion: null,
    successor: null,
    isLeaving: early?.kind === 'leaves',
    intentTime: early?.time ?? 0,
  });
}

/** Ignores echoes of our own `alive` message, and refutes any other that is not outdated. */
function handleAliveSelf(state: State, broadcast: Alive, nowMs: number): void {
  if (state.is !== 'here' || broadcast.incarnation < state.incarnation) return;
  const { address } = state.settings;
  const isOurs = isSameAddress(address, broadcast.address);
  if (isOurs && broadcast.incarnation === state.incarnation && isSameBytes(broadcast.meta, state.meta)) return;
  if (!isOurs) state.report({ kind: 'name-taken', name: broadcast.node, address: broadcast.address });
  speakUp(state, broadcast.incarnation, nowMs);
}

/** Broadcasts `alive` with an incarnation above both ours and the given one. */
export function speakUp(state: State, incarnation: number, nowMs: number): void {
  state.incarnation = Math.max(state.incarnation, incarnation) + 1;
  spread(state, aliveSelf(state), nowMs);
}

function refuseImplausible(state: State, { node, incarnation, from }: Suspect | Dead): boolean {
  const known = node === state.name ? state.incarnation : state.members.get(node)?.incarnation;
  if (known === undefined || incarnation - known <= INCARNATION_LEAP_MAX) return false;
  state.report({ kind: 'implausible', name: node, by: from });
  return true;
}

function object(state: State, { incarnation, from }: Suspect | Dead, nowMs: number): void {
  if (state.is !== 'here' || incarnation < state.incarnation) return;
  // Others did not get our ack in time, so we may be the slow one.
  state.doubt(1);
  speakUp(state, incarnation, nowMs);
  state.report({ kind: 'objected', to: from });
}

/** `isRefused`: the member's host refused the connection, which is stronger evidence than silence. */
export function handleSuspect(state: State, broadcast: Suspect, nowMs: number, isRefused = false): void {
  if (refuseImplausible(state, broadcast)) return;
  if (broadcast.node === state.name) return object(state, broadcast, nowMs);
  const member = state.members.get(broadcast.node);
  if (member === undefined || broadcast.incarnation < member.incarnation) return;
  if (member.suspicion !== null) {
    const { by } = member.suspicion;
    const isConfirmed =
      !by.has(broadcast.from) && by.size <= suspicionTimes(state.settings, state.clusterSize).confirmations;
    if (isConfirmed) {
      by.add(broadcast.from);
      spread(state, broadcast, nowMs);
    }
    if (isConfirmed || isRefused) setEnd(state, member, member.suspicion, nowMs, isRefused);
    return;
  }
  if (member.condition !== 'alive') return;
  member.incarnation = broadcast.incarnation;
  state.members.become(member, 'suspect', nowMs);
  suspectAnew(state, member, broadcast.from, nowMs, isRefused);
  spread(state, broadcast, nowMs);
  state.report({ kind: 'member', name: member.name, is: 'suspected' });
}

function suspectAnew(state: State, member: Member, from: string, nowMs: number, isRefused = false): void {
  endSuspicion(member);
  const end = state.timerQueue.add(nowMs, { kind: 'suspicion', node: member.name });
  member.suspicion = { by: new Set([from]), sinceMs: nowMs, end };
  setEnd(state, member, member.suspicion, nowMs, isRefused);
}

/** Schedules the time at which the suspicion becomes a verdict. */
function setEnd(state: State, member: Member, suspicion: Suspicion, nowMs: number, isRefused: boolean): void {
  const { settings, clusterSize } = state;
  const { minMs, maxMs, confirmations } = suspicionTimes(settings, clusterSize);
  const shorter = confirmations === 0 ? 1 : Math.log(suspicion.by.size) / Math.log(confirmations + 1);
  const byOthersMs = suspicion.sinceMs + Math.max(minMs, maxMs - (maxMs - minMs) * shorter);
  const objectedMs = suspicion.sinceMs + objectionMs(settings, clusterSize);
  const silentMs = settings.silenceMs === null ? byOthersMs : member.lastSeenMs + settings.silenceMs;
  const endMs = Math.max(objectedMs, isRefused ? 0 : silentMs);
  // A deadline only moves earlier, so one that a refusal shortened stays short.
  const atMs = Math.max(nowMs, suspicion.end.atMs > suspicion.sinceMs ? Math.min(endMs, suspicion.end.atMs) : endMs);
  suspicion.end.task = null;
  suspicion.end = state.timerQueue.add(atMs, { kind: 'suspicion', node: member.name });
}

function endSuspicion(member: Member): void {
  if (member.suspicion !== null) member.suspicion.end.task = null;
  member.suspicion = null;
}

/** With three or more peers, some packet is due every probe interval. A fixed `silenceMs` disables this check. */
export const isDeaf = ({ settings, members, lastReceivedAtMs }: State, nowMs: number): boolean =>
  settings.silenceMs === null && members.liveCount >= 3 && nowMs - lastReceivedAtMs > 1.5 * settings.probeIntervalMs;

/** Handles a suspicion that timed out without a refutation. */
export function convict(state: State, name: string, nowMs: number): void {
  const member = state.members.get(name);
  if (member?.condition !== 'suspect' || member.suspicion === null) return;
  if (member.lastSeenMs > member.suspicion.sinceMs) {
    // The member has answered us since, so wait for its refutation.
    suspectAnew(state, member, state.name, nowMs);
    return;
  }
  if (isDeaf(state, nowMs) && nowMs - state.lastReceivedAtMs < state.settings.deafWaitMs) {
    // We receive nothing at all, so we may have missed its refutation.
    member.suspicion.end = state.timerQueue.add(nowMs + state.settings.gossipIntervalMs, {
      kind: 'suspicion',
      node: name,
    });
    return;
  }
  declareDead(state, name, nowMs);
}

export function declareDead(state: State, node: string, nowMs: number): void {
  const incarnation = state.members.get(node)?.incarnation;
  if (incarnation !== undefined) handleDead(state, { kind: 'dead', node, incarnation, from: state.name }, nowMs);
}

export function handleDead(state: State, broadcast: Dead, nowMs: number): void {
  if (refuseImplausible(state, broadcast)) return;
  if (broadcast.node === state.name) return object(state, broadcast, nowMs);
  const member = state.members.get(broadcast.node);
  if (member === undefined || broadcast.incarnation < member.incarnation || !isLive(member)) return;
  endSuspicion(member);
  member.incarnation = broadcast.incarnation;
  const hasLeft = broadcast.from === broadcast.node || member.isLeaving;
  state.members.become(member, hasLeft ? 'left' : 'dead', nowMs);
  spread(state, broadcast, nowMs);
  state.report({ kind: 'member', name: member.name, is: hasLeft ? 'left' : 'failed' });
  const { successor } = member;
  if (successor === null) return;
  member.successor = null;
  // Queue the old process's death under another topic, or the successor's `alive` would replace it.
  spread(state, broadcast, nowMs, 'successor');
  handleAlive(state, successor, nowMs);
}
