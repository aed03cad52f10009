/** Serf's layer: join and leave intents and user events, each ordered by Lamport time. */
import { isLive } from './members.js';
import type { Intent, Knowledge, Query, UserEvent } from './message.js';
import type { State } from './state.js';
import { spread } from './broadcast.js';

/** Limit on buffered intents about unknown nodes. */
const EARLY_MAX = 1024;

export function handleIntent(state: State, intent: Intent, nowMs: number): void {
  const { kind, time, node, isPruned } = intent;
  state.time = Math.max(state.time, time + 1);
  if (node === state.name) return handleIntentOfSelf(state, intent, nowMs);
  const member = state.members.get(node);
  if (member === undefined) {
    const { earlyIntents } = state;
    if ((earlyIntents.get(node)?.time ?? 0) >= time) return;
    const [oldest] = earlyIntents.size >= EARLY_MAX ? earlyIntents.keys() : [];
    if (oldest !== undefined) earlyIntents.delete(oldest);
    earlyIntents.set(node, intent);
    return spread(state, intent, nowMs);
  }
  if (time <= member.intentTime) return;
  member.intentTime = time;
  member.isLeaving = kind === 'leaves';
  if (kind === 'leaves' && member.condition === 'dead') {
    state.members.become(member, 'left', nowMs);
    state.report({ kind: 'member', name: node, is: 'left' });
  }
  spread(state, intent, nowMs);
  if (isPruned && !isLive(member)) {
    state.members.remove(member);
    state.report({ kind: 'member', name: node, is: 'forgotten' });
  }
}

/** Refutes a leave intent that another member issued in our name. */
function handleIntentOfSelf(state: State, { kind, time }: Intent, nowMs: number): void {
  if (kind === 'joins' || state.is !== 'here' || time <= state.ownIntentTime) return;
  intend(state, 'joins', nowMs);
}

export function intend(state: State, kind: Intent['kind'], nowMs: number): Intent {
  state.ownIntentTime = state.time;
  state.time += 1;
  const intent: Intent = { kind, time: state.ownIntentTime, node: state.name, isPruned: false };
  spread(state, intent, nowMs);
  return intent;
}

export function publish(state: State, event: Omit<UserEvent, 'kind' | 'time'>, nowMs: number): void {
  handleEvent(state, { kind: 'event', time: state.eventTime, ...event }, nowMs);
}

export function handleEvent(state: State, event: UserEvent, nowMs: number): void {
  state.eventTime = Math.max(state.eventTime, event.time + 1);
  if (!state.recentEvents.isNew(event, `${event.name}\0${String.fromCharCode(...event.payload)}`, state.eventTime))
    return;
  state.report({ kind: 'event', event });
  spread(state, event, nowMs);
}

export function handleQuery(state: State, query: Query, nowMs: number): void {
  state.queryTime = Math.max(state.queryTime, query.time + 1);
  if (state.recentQueries.isNew(query, String(query.id), state.queryTime) && query.isPassedOn)
    spread(state, query, nowMs);
}

export function mergeTimes(state: State, shared: Knowledge, nowMs: number): void {
  state.time = Math.max(state.time, shared.time);
  state.queryTime = Math.max(state.queryTime, shared.queryTime);
  const left = new Set(shared.left);
  for (const [node, time] of shared.intents) {
    if (time > 0)
      handleIntent(state, { kind: left.has(node) ? 'leaves' : 'joins', time, node, isPruned: false }, nowMs);
  }
  state.eventTime = Math.max(state.eventTime, shared.eventTime);
  for (const event of shared.events) handleEvent(state, event, nowMs);
}
