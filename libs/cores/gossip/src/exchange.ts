/** Full state exchange (push/pull) between two members. It lets members join, and repairs what gossip missed. */
import { aliveSelf, enter, handleAlive, handleDead, handleSuspect } from './believe.js';
import { mergeTimes, intend } from './intents.js';
import { isLive, type Member } from './members.js';
import { type Address, type Alive, isSameAddress, type Knowledge, type NodeState } from './message.js';
import { exchangeEveryMs, quietExchangeEveryMs } from './options.js';
import type { State } from './state.js';

/** First and longest time between two attempts to join while we are alone. Milliseconds. */
const RETRY_MS = 1000;
const RETRY_MS_MAX = 10_000;
/** How long failed members are included. Later, the receiver may already have forgotten them. */
const SHARE_FAILED_MS = 30_000;

export function join(state: State, addresses: readonly Address[], nowMs: number): void {
  const { address } = state.settings;
  state.seeds = addresses.filter((seed) => !isSameAddress(seed, address));
  for (const seed of state.seeds) state.effects.push({ kind: 'exchange', with: seed, isJoin: true });
  state.joinRetryMs = RETRY_MS;
  if (state.seeds.length > 0) reconnectAt(state, nowMs + RETRY_MS);
}

function reconnectAt(state: State, atMs: number): void {
  if (state.reconnection !== null) state.reconnection.task = null;
  state.reconnection = state.timerQueue.add(atMs, { kind: 'reconnect' });
}

/** While alone, retries all seeds and one dead member. Otherwise tries one missing seed or dead member. */
export function reconnect(state: State, nowMs: number): void {
  const { members, settings, seeds } = state;
  const lost = members.pick(1, ({ condition }) => condition === 'dead').map(({ address }) => address);
  if (members.liveCount === 0) {
    const others = lost.filter((address) => !seeds.some((seed) => isSameAddress(seed, address)));
    for (const seed of [...seeds, ...others]) state.effects.push({ kind: 'exchange', with: seed, isJoin: true });
    state.joinRetryMs = Math.min(RETRY_MS_MAX, 1.5 * Math.max(RETRY_MS, state.joinRetryMs));
    reconnectAt(state, nowMs + state.joinRetryMs);
    return;
  }
  state.joinRetryMs = RETRY_MS;
  reconnectAt(state, nowMs + settings.reconnectIntervalMs * (0.75 + settings.random() / 2));
  const missing = seeds.filter((seed) => !members.all().some((it) => isLive(it) && isSameAddress(it.address, seed)));
  const candidates = [...missing, ...lost];
  const chosen = candidates[Math.floor(settings.random() * candidates.length)];
  if (chosen !== undefined) state.effects.push({ kind: 'exchange', with: chosen, isJoin: false });
}

export function exchangeNext(state: State, nowMs: number): void {
  const { members, settings, timerQueue, zones } = state;
  timerQueue.add(nowMs + exchangeEveryMs(settings, state.clusterSize), { kind: 'exchange' });
  if (!state.hasChurned && nowMs - state.exchangedAtMs < quietExchangeEveryMs(settings, state.clusterSize)) return;
  state.hasChurned = false;
  state.exchangedAtMs = nowMs;
  // Relays repair differences between zones, and the other members those within their zone.
  const [member] = members.pick(1, (other) => other.condition === 'alive' && zones.isNear(other) !== zones.isRelay);
  if (member !== undefined) state.effects.push({ kind: 'exchange', with: member.address, isJoin: false });
}

export function recall(state: State, nodes: readonly NodeState[], nowMs: number): void {
  const { members, settings } = state;
  for (const one of nodes) if (one.node !== state.name && members.get(one.node) === undefined) enter(state, one, nowMs);
  state.exchangedAtMs = nowMs - settings.random() * quietExchangeEveryMs(settings, state.clusterSize);
}

export function knowledge(state: State, isJoin: boolean, nowMs: number): Knowledge {
  const isShared = (member: Member): boolean =>
    isLive(member) || member.condition === 'left' || nowMs - member.sinceMs < SHARE_FAILED_MS;
  const shared = state.members.all().filter(isShared);
  const { kind: _, ...self } = aliveSelf(state);
  return {
    isJoin,
    nodes: [{ ...self, condition: state.is === 'gone' ? 'left' : 'alive' }, ...shared.map(stateOf)],
    time: state.time,
    eventTime: state.eventTime,
    queryTime: state.queryTime,
    intents: [[state.name, state.ownIntentTime], ...shared.map((it) => [it.name, it.intentTime] as const)],
    left: shared.filter(({ condition, isLeaving }) => condition === 'left' || isLeaving).map(({ name }) => name),
    events: state.recentEvents.all(),
  };
}

const stateOf = ({ name, incarnation, address, meta, versions, condition }: Member): NodeState => ({
  node: name,
  incarnation,
  address,
  meta,
  versions,
  condition,
});

/**
 * Another node reports a member alive that we hold dead. Sends that member the verdict and a ping, so that its ack
 * carries a refutation. A partition therefore heals after one exchange, whatever each side believed.
 */
function challenge(state: State, { node, incarnation, address, versions }: Omit<Alive, 'kind'>): void {
  const member = state.members.get(node);
  if (member?.condition !== 'dead' || member.incarnation < incarnation) return;
  const verdict = { kind: 'dead', node, incarnation: member.incarnation, from: state.name } as const;
  state.send({ address, versions }, [verdict, { kind: 'ping', seq: state.nextSeq(), node }]);
}

/** Merges another member's state. Members that it holds dead only become suspects, so they can refute. */
export function mergeKnowledge(state: State, shared: Knowledge, nowMs: number): void {
  const isFirst = shared.isJoin && state.members.liveCount === 0;
  // Skip events from before we joined.
  if (isFirst) state.recentEvents.begin(shared.eventTime);
  for (const { condition, ...node } of shared.nodes) {
    if (condition === 'alive') {
      challenge(state, node);
      handleAlive(state, { kind: 'alive', ...node }, nowMs);
    } else if (condition === 'left') {
      const { node: name, incarnation } = node;
      handleDead(state, { kind: 'dead', node: name, incarnation, from: name }, nowMs);
    } else {
      handleSuspect(
        state,
        { kind: 'suspect', node: node.node, incarnation: node.incarnation, from: state.name },
        nowMs,
      );
    }
  }
  mergeTimes(state, shared, nowMs);
  if (isFirst) intend(state, 'joins', nowMs);
}
