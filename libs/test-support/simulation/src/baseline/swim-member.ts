/**
 * A plain SWIM member (Das, Gupta and Motivala, 2002), used only as a baseline: round-robin probing, three indirect
 * probes, a fixed suspicion timeout, updates by piggybacking and gossip. It has no Lifeguard extensions.
 *
 * Parameters follow common implementations. A probe waits half a period, and a suspicion lasts 5·log10(n) periods. An
 * update is sent 4·log10(n + 1) times. Gossip goes to three members every fifth of a period.
 */
import type { SeededRandom } from '../seeded-random.js';

export type SwimState = 'alive' | 'suspect' | 'dead';

export interface Update {
  readonly about: string;
  readonly state: SwimState;
  readonly incarnation: number;
}

export type SwimMessage =
  | { readonly kind: 'ping' | 'ack'; readonly from: string; readonly seq: number; readonly updates: readonly Update[] }
  /** Please ping `target`, and pass its ack on under the same number. */
  | {
      readonly kind: 'ping-req';
      readonly from: string;
      readonly seq: number;
      readonly target: string;
      readonly updates: readonly Update[];
    }
  | { readonly kind: 'gossip'; readonly from: string; readonly updates: readonly Update[] };

export interface SwimMemberOptions {
  readonly id: string;
  readonly incarnation: number;
  readonly peers: readonly string[];
  readonly periodMs: number;
  readonly random: SeededRandom;
  readonly send: (to: string, message: SwimMessage) => void;
  /** A timer of the process. */
  readonly after: (delayMs: number, act: () => void) => void;
  readonly onVerdict: (update: Update) => void;
}

interface View {
  state: SwimState;
  incarnation: number;
}

interface Rumour {
  readonly update: Update;
  left: number;
}

const HELPERS = 3;
const GOSSIP_TO = 3;
/** Maximum updates per message. */
const UPDATES_MAX = 10;

export class SwimMember {
  private readonly views = new Map<string, View>();
  private readonly rumours = new Map<string, Rumour>();
  private readonly acked = new Set<number>();
  private order: string[] = [];
  private seq = 0;
  private incarnation: number;

  constructor(private readonly options: SwimMemberOptions) {
    this.incarnation = options.incarnation;
    for (const peer of options.peers) if (peer !== options.id) this.views.set(peer, { state: 'alive', incarnation: 0 });
  }

  start(): void {
    this.spread({ about: this.options.id, state: 'alive', incarnation: this.incarnation });
    this.options.after(this.options.random.between(0, this.options.periodMs), () => this.period());
    this.gossip();
  }

  receive(message: SwimMessage): void {
    for (const update of message.updates) this.learn(update);
    switch (message.kind) {
      case 'ping':
        return this.options.send(message.from, {
          kind: 'ack',
          from: this.options.id,
          seq: message.seq,
          updates: this.updatesToSend(),
        });
      case 'ack':
        this.acked.add(message.seq);
        return;
      case 'ping-req':
        return this.help(message.from, message.seq, message.target);
      case 'gossip':
        return;
    }
  }

  private period(): void {
    const { periodMs, after } = this.options;
    after(periodMs, () => this.period());
    const target = this.nextTarget();
    if (target === null) return;
    const seq = this.ping(target);
    after(periodMs / 2, () => {
      if (!this.acked.has(seq))
        for (const helper of this.some(HELPERS, target))
          this.options.send(helper, {
            kind: 'ping-req',
            from: this.options.id,
            seq,
            target,
            updates: this.updatesToSend(),
          });
    });
    after(periodMs - 1, () => {
      if (!this.acked.delete(seq)) this.suspect(target);
    });
  }

  private ping(target: string): number {
    const seq = ++this.seq;
    this.options.send(target, { kind: 'ping', from: this.options.id, seq, updates: this.updatesToSend() });
    return seq;
  }

  private help(asker: string, requestSeq: number, target: string): void {
    const seq = this.ping(target);
    const { after, periodMs, send, id } = this.options;
    // Poll for the ack until the requester's period is over.
    const poll = (leftMs: number): void => {
      if (this.acked.delete(seq)) return send(asker, { kind: 'ack', from: id, seq: requestSeq, updates: [] });
      if (leftMs > 0) after(10, () => poll(leftMs - 10));
    };
    poll(periodMs / 2);
  }

  private suspect(target: string): void {
    const view = this.views.get(target);
    if (view?.state === 'alive') this.learn({ about: target, state: 'suspect', incarnation: view.incarnation });
  }

  private learn(update: Update): void {
    if (update.about === this.options.id) return this.refute(update);
    const view = this.views.get(update.about);
    if (view === undefined || !isNewer(update, view)) return;
    view.state = update.state;
    view.incarnation = update.incarnation;
    this.spread(update);
    if (update.state === 'suspect') this.doubt(update, view);
  }

  private doubt({ about, incarnation }: Update, view: View): void {
    const { periodMs, peers, after, onVerdict } = this.options;
    onVerdict({ about, state: 'suspect', incarnation });
    after(5 * Math.max(1, Math.log10(peers.length)) * periodMs, () => {
      if (view.state !== 'suspect' || view.incarnation !== incarnation) return;
      view.state = 'dead';
      const verdict: Update = { about, state: 'dead', incarnation };
      onVerdict(verdict);
      this.spread(verdict);
    });
  }

  private refute({ state, incarnation }: Update): void {
    if (state === 'alive' || incarnation < this.incarnation) return;
    this.incarnation = incarnation + 1;
    const update: Update = { about: this.options.id, state: 'alive', incarnation: this.incarnation };
    this.spread(update);
    this.options.onVerdict(update);
  }

  private spread(update: Update): void {
    this.rumours.set(update.about, { update, left: 4 * Math.ceil(Math.log10(this.options.peers.length + 1)) });
  }

  private gossip(): void {
    const { after, periodMs, send, id } = this.options;
    after(periodMs / 5, () => this.gossip());
    if (this.rumours.size === 0) return;
    for (const to of this.some(GOSSIP_TO, '')) send(to, { kind: 'gossip', from: id, updates: this.updatesToSend() });
  }

  private updatesToSend(): readonly Update[] {
    if (this.rumours.size === 0) return [];
    const picked: Update[] = [];
    for (const [about, rumour] of this.rumours) {
      if (picked.length === UPDATES_MAX) break;
      picked.push(rumour.update);
      rumour.left -= 1;
      if (rumour.left <= 0) this.rumours.delete(about);
    }
    return picked;
  }

  /** Round robin, reshuffled after each pass. */
  private nextTarget(): string | null {
    for (let tries = 0; tries <= this.views.size; tries++) {
      if (this.order.length === 0) this.order = this.options.random.sample([...this.views.keys()], this.views.size);
      const target = this.order.pop();
      if (target !== undefined && this.views.get(target)?.state !== 'dead') return target;
    }
    return null;
  }

  private some(count: number, except: string): string[] {
    const { peers, random, id } = this.options;
    const taken: string[] = [];
    for (let tries = 0; tries < 4 * count && taken.length < count; tries++) {
      const peer = peers[random.nextInt(peers.length)];
      if (
        peer !== undefined &&
        peer !== id &&
        peer !== except &&
        !taken.includes(peer) &&
        this.views.get(peer)?.state !== 'dead'
      )
        taken.push(peer);
    }
    return taken;
  }
}

/** A higher incarnation wins. Within one incarnation, the worse state wins. */
function isNewer(update: Update, view: View): boolean {
  if (update.incarnation !== view.incarnation) return update.incarnation > view.incarnation;
  return RANK[update.state] > RANK[view.state];
}

const RANK: Readonly<Record<SwimState, number>> = { alive: 0, suspect: 1, dead: 2 };
