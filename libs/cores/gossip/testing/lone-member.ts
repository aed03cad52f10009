/** A single member driven by a test, which supplies its inputs and inspects its effects. */
import {
  type Address,
  type Effect,
  Gossip,
  type GossipOptions,
  type Input,
  type Knowledge,
  type Message,
  type NodeState,
  type Report,
} from '../src/index.js';

export const VERSIONS = [1, 5, 2, 2, 5, 4];
const NO_BYTES = new Uint8Array();

/** `a` is at 10.0.0.97, and so on. */
export const addressOf = (node: string): Address => ({ host: `10.0.0.${node.charCodeAt(0)}`, port: 7946 });

/** `bcd` are `b`, `c` and `d`. */
export const each = (nodes: string): string[] => Array.from(nodes);

export const alive = (node: string, incarnation = 1): Extract<Message, { kind: 'alive' }> => ({
  kind: 'alive',
  node,
  incarnation,
  address: addressOf(node),
  meta: NO_BYTES,
  versions: VERSIONS,
});
export const suspect = (node: string, incarnation: number, from: string): Message => ({
  kind: 'suspect',
  node,
  incarnation,
  from,
});
export const dead = (node: string, incarnation: number, from: string): Message => ({
  kind: 'dead',
  node,
  incarnation,
  from,
});

export const knowing = (nodes: readonly NodeState[], more: Partial<Knowledge> = {}): Knowledge => ({
  isJoin: false,
  nodes,
  time: 1,
  eventTime: 1,
  queryTime: 1,
  intents: [],
  left: [],
  events: [],
  ...more,
});

type Sent = Extract<Effect, { kind: 'send' }>;

export class LoneMember {
  nowMs = 0;
  alarms = 0;
  readonly core: Gossip;
  readonly effects: Effect[] = [];
  private alarmAtMs = Infinity;

  constructor(others: readonly string[] = [], options: Partial<GossipOptions> = {}) {
    const me: GossipOptions = {
      name: 'me',
      address: addressOf('m'),
      meta: NO_BYTES,
      incarnation: 5,
      random: () => 0,
      sizeOf: () => 50,
    };
    this.core = new Gossip({ ...me, ...options }, 0);
    this.give({ kind: 'alarm' });
    this.receive(...others.map((node) => alive(node)));
  }

  give(input: Input): void {
    for (const effect of this.core.step(input, this.nowMs)) {
      if (effect.kind === 'arm') this.alarmAtMs = effect.atMs;
      else this.effects.push(effect);
    }
  }

  receive(...messages: Message[]): void {
    this.receiveFrom('x', ...messages);
  }

  receiveFrom(node: string, ...messages: Message[]): void {
    this.give({ kind: 'packet', from: addressOf(node), messages });
  }

  /** Lets time pass; alarms come when they are due. `onSent` answers, if anybody does. */
  run(ms: number, onSent: (sent: Sent) => void = () => {}): void {
    const untilMs = this.nowMs + ms;
    while (this.alarmAtMs <= untilMs) {
      this.nowMs = Math.max(this.nowMs, this.alarmAtMs);
      this.alarmAtMs = Infinity;
      this.alarms += 1;
      const before = this.effects.length;
      this.give({ kind: 'alarm' });
      for (const effect of this.effects.slice(before)) if (effect.kind === 'send') onSent(effect);
    }
    this.nowMs = untilMs;
  }

  /** Clears the recorded effects. */
  hush(): this {
    this.effects.length = 0;
    return this;
  }

  is(node: string): string | undefined {
    return this.core.member(node)?.condition;
  }

  get reports(): Report[] {
    return this.effects.flatMap((effect) => (effect.kind === 'report' ? [effect.report] : []));
  }

  /** What became of members, in order: `b failed`. */
  get summaries(): string[] {
    return this.reports.flatMap((report) => (report.kind === 'member' ? [`${report.name} ${report.is}`] : []));
  }

  get sent(): Sent[] {
    return this.effects.filter((effect) => effect.kind === 'send');
  }

  /** Every message of one kind that it sent, with whom it was sent to. */
  sentOf<K extends Message['kind']>(kind: K): { to: Address; message: Message & { kind: K } }[] {
    return this.sent.flatMap(({ to, messages }) =>
      messages.flatMap((message) => (message.kind === kind ? [{ to, message: message as Message & { kind: K } }] : [])),
    );
  }
}

/** Answers every ping, except those to the `silent` members. */
export const answering =
  (member: LoneMember, ...silent: string[]) =>
  ({ messages }: Sent): void => {
    for (const message of messages) {
      if (message.kind === 'ping' && !silent.includes(message.node))
        member.receiveFrom(message.node, { kind: 'ack', seq: message.seq, payload: NO_BYTES });
    }
  };
