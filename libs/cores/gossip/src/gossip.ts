/**
 * One gossip member: SWIM with Lifeguard in memberlist's protocol, plus serf's intents and events. A step machine: it
 * takes inputs with their time and returns effects as data.
 */
import { aliveSelf, convict, declareDead, handleAlive, handleDead, handleSuspect, speakUp } from './believe.js';
import { estimateRttMs } from './coordinates.js';
import type { Due } from './due.js';
import type { Effect, Input } from './effect.js';
import { exchangeNext, mergeKnowledge, join, knowledge, recall, reconnect } from './exchange.js';
import { handleEvent, handleIntent, handleQuery, intend, publish } from './intents.js';
import { isLive, type Member } from './members.js';
import type { Address, Condition, Knowledge, Message } from './message.js';
import { type GossipOptions, settingsOf } from './options.js';
import { askHelpers, failed, knocked, onAck, onAskPing, onNack, onPing, probeNext, proxyPingEnds } from './probe.js';
import { State } from './state.js';
import { beginSurvey, endSurvey } from './surveys.js';
import { gossipRound } from './broadcast.js';

/** An alarm later than this means that the process was paused. */
const PAUSE_MS = 300;
/** Time to read queued packets after a pause, before deadlines expire. */
const CATCH_UP_MS = 100;
/** Interval of the sweep for members to forget. */
const FORGET_EVERY_MS = 15_000;
/** Number of members notified directly in each step of leaving. */
const FAREWELL_COUNT = 32;

export interface MemberView {
  readonly name: string;
  readonly address: Address;
  readonly meta: Uint8Array;
  readonly condition: Condition | 'leaving';
  readonly incarnation: number;
  /** Since when it is in this condition, and when it last answered us. */
  readonly sinceMs: number;
  readonly lastSeenMs: number;
  /** Round-trip time from us, estimated by network coordinates; null until we have its coordinate. */
  readonly rttMs: number | null;
}

export class Gossip {
  private readonly state: State;
  private armedAtMs: number | null = null;
  private readonly startedMs: number;

  constructor(options: GossipOptions, nowMs: number) {
    const state = new State(settingsOf(options));
    this.state = state;
    this.startedMs = nowMs;
    const { random, exchangeIntervalMs, probeIntervalMs } = state.settings;
    // Random offsets keep members that start together out of step.
    state.timerQueue.add(nowMs + random() * probeIntervalMs, { kind: 'probe' });
    state.timerQueue.add(nowMs + (0.5 + random() / 2) * exchangeIntervalMs, { kind: 'exchange' });
    state.reconnection = state.timerQueue.add(nowMs + state.settings.reconnectIntervalMs, { kind: 'reconnect' });
    state.timerQueue.add(nowMs + FORGET_EVERY_MS, { kind: 'forget' });
  }

  /** Takes one input. The effects are to be performed in their order. Begin with an `alarm`. */
  step(input: Input, nowMs: number): readonly Effect[] {
    const { state } = this;
    if (input.kind === 'alarm') this.alarm(nowMs);
    else if (state.is !== 'gone') this.take(input, nowMs);
    const nextMs = state.timerQueue.nextMs();
    if (state.is !== 'gone' && nextMs !== null && nextMs !== this.armedAtMs) {
      this.armedAtMs = nextMs;
      state.effects.push({ kind: 'arm', atMs: nextMs });
    }
    const { effects } = state;
    state.effects = [];
    return effects;
  }

  /** Our full state, for an `exchange`. */
  knowledge(isJoin: boolean, nowMs: number): Knowledge {
    return knowledge(this.state, isJoin, nowMs);
  }

  /** All known members, this one first. */
  members(nowMs: number): MemberView[] {
    const { state, startedMs: sinceMs } = this;
    const { node: name, address, meta, incarnation } = aliveSelf(state);
    const condition = state.is === 'here' ? 'alive' : state.is === 'leaving' ? 'leaving' : 'left';
    const self = { name, address, meta, incarnation, condition, sinceMs, lastSeenMs: nowMs, rttMs: 0 } as const;
    return [self, ...state.members.all().map((member) => viewOf(state, member))];
  }

  member(name: string): MemberView | null {
    const member = this.state.members.get(name);
    return member === undefined ? null : viewOf(this.state, member);
  }

  /** Lifeguard's local health score: 0 is healthy, 7 is worst. */
  get score(): number {
    return this.state.score;
  }

  /** `flat`: it gossips with all members. `zoned`: within its zone. `relay`: also with the other zones. */
  get role(): 'flat' | 'zoned' | 'relay' {
    const { isRelay, remote } = this.state.zones;
    return isRelay ? 'relay' : remote.size > 0 ? 'zoned' : 'flat';
  }

  private alarm(nowMs: number): void {
    const { state } = this;
    this.armedAtMs = null;
    const dueMs = state.timerQueue.nextMs() ?? nowMs;
    if (nowMs - dueMs > PAUSE_MS) {
      state.timerQueue.postpone(nowMs - dueMs + CATCH_UP_MS);
      state.doubt(1);
      return;
    }
    for (let due = state.timerQueue.takeDue(nowMs); due !== null; due = state.timerQueue.takeDue(nowMs))
      this.do(due, nowMs);
  }

  private do(due: Due, nowMs: number): void {
    const { state } = this;
    switch (due.kind) {
      case 'gossip':
        return gossipRound(state, nowMs);
      case 'probe':
        return probeNext(state, nowMs);
      case 'probe-late':
        return askHelpers(state, due.seq, nowMs);
      case 'probe-end':
        return failed(state, due.seq, nowMs);
      case 'proxy-end':
        return proxyPingEnds(state, due.seq);
      case 'survey-end':
        return endSurvey(state, due.survey);
      case 'suspicion':
        return convict(state, due.node, nowMs);
      case 'exchange':
        return exchangeNext(state, nowMs);
      case 'reconnect':
        return reconnect(state, nowMs);
      case 'forget':
        return forgetOld(state, nowMs);
      case 'farewell':
        return farewell(state, due.step, nowMs);
    }
  }

  private take(input: Exclude<Input, { kind: 'alarm' }>, nowMs: number): void {
    const { state } = this;
    switch (input.kind) {
      case 'packet':
        state.lastReceivedAtMs = nowMs;
        for (const message of input.messages) receive(state, message, input.from, nowMs);
        return;
      case 'knocked':
        if (input.result !== 'silent') state.lastReceivedAtMs = nowMs;
        return knocked(state, input, nowMs);
      case 'told-all':
        return mergeKnowledge(state, input.knowledge, nowMs);
      case 'join':
        return join(state, input.addresses, nowMs);
      case 'recall':
        return recall(state, input.nodes, nowMs);
      case 'describe':
        state.meta = input.meta;
        return speakUp(state, state.incarnation, nowMs);
      case 'publish': {
        const { name, payload, isCoalesced } = input;
        return publish(state, { name, payload, isCoalesced }, nowMs);
      }
      case 'survey':
        return beginSurvey(state, input.node, nowMs);
      case 'declare-dead':
        return declareDead(state, input.node, nowMs);
      case 'leave':
        if (state.is !== 'here') return;
        state.is = 'leaving';
        return farewell(state, 0, nowMs);
    }
  }
}

const viewOf = ({ coordinate }: State, member: Member): MemberView => {
  const { name, address, meta, incarnation, sinceMs, lastSeenMs } = member;
  const condition = member.isLeaving && isLive(member) ? 'leaving' : member.condition;
  const rttMs = member.path === null ? null : estimateRttMs(coordinate, member.path.coordinate);
  return { name, address, meta, incarnation, condition, sinceMs, lastSeenMs, rttMs };
};

function receive(state: State, message: Message, from: Address, nowMs: number): void {
  switch (message.kind) {
    case 'ping':
      return onPing(state, message, from);
    case 'ask-ping':
      return onAskPing(state, message, from, nowMs);
    case 'ack':
      return onAck(state, message, nowMs);
    case 'nack':
      return onNack(state, message.seq);
    case 'alive':
      return handleAlive(state, message, nowMs);
    case 'suspect':
      return handleSuspect(state, message, nowMs);
    case 'dead':
      return handleDead(state, message, nowMs);
    case 'joins':
    case 'leaves':
      return handleIntent(state, message, nowMs);
    case 'event':
      return handleEvent(state, message, nowMs);
    case 'query':
      return handleQuery(state, message, nowMs);
  }
}

/**
 * A leaving member cannot rely on gossip, so it notifies many members directly. It sends its intent first and, after
 * time to process that, its own `dead` message twice.
 */
function farewell(state: State, step: number, nowMs: number): void {
  const { members, timerQueue, incarnation, name } = state;
  if (step === 3 || members.liveCount === 0) {
    state.is = 'gone';
    state.effects.push({ kind: 'gone' });
    return;
  }
  const word: Message =
    step === 0 ? intend(state, 'leaves', nowMs) : { kind: 'dead', node: name, incarnation, from: name };
  for (const member of members.pick(FAREWELL_COUNT, isLive)) state.send(member, [word]);
  timerQueue.add(nowMs + state.settings.farewellStepMs, { kind: 'farewell', step: step + 1 });
}

function forgetOld(state: State, nowMs: number): void {
  const { members, settings, timerQueue } = state;
  timerQueue.add(nowMs + FORGET_EVERY_MS, { kind: 'forget' });
  for (const member of members.all().filter((one) => !isLive(one) && nowMs - one.sinceMs >= settings.forgetMs)) {
    members.remove(member);
    state.report({ kind: 'member', name: member.name, is: 'forgotten' });
  }
}
