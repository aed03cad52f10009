/** Makes a coordinator a witness of the holders on its own host, whether it leads or not. */
import { backOffMs, type Timers } from '@muster/base';
import { LEASE_STEPS_MAX, type LeaseRequest } from '@muster/contracts';
import type { LeaseChange } from '@muster/leases';
import type { Sockets } from '../witness/sockets.js';
import { Witness } from '../witness/witness.js';
import type { LeaseState } from './lease-state.js';

export interface KeeperWitnessOptions {
  readonly nodeId: string;
  readonly state: LeaseState;
  readonly sockets: Sockets;
  readonly timers: Pick<Timers, 'sleep'>;
  /** Takes a report to the leader. Resolves with false if it should be repeated. */
  readonly send: (request: LeaseRequest) => Promise<boolean>;
}

interface Watched {
  readonly tokens: Set<number>;
  readonly unwatch: () => void;
}

/** The tries of a report outlast an election: they take about 10 s. */
const BACK_OFF = { pauseMsMin: 25, pauseMsMax: 500 };
const TRIES_MAX = 24;

export class KeeperWitness {
  private readonly witness: Witness;
  private readonly byLifeline = new Map<string, Watched>();
  private readonly closed = new AbortController();
  private readonly stopListening: () => void;

  constructor(private readonly options: KeeperWitnessOptions) {
    this.witness = new Witness(options.sockets, options.timers);
    this.stopListening = options.state.listen((changes) => (changes === null ? this.reset() : this.follow(changes)));
    this.reset();
  }

  close(): void {
    this.closed.abort();
    this.stopListening();
    for (const { unwatch } of this.byLifeline.values()) unwatch();
  }

  private reset(): void {
    const { table } = this.options.state;
    for (const { holding } of table.held()) this.add(holding.lifeline, holding.token);
    for (const [lifeline, { tokens }] of this.byLifeline)
      for (const token of tokens)
        if (table.heldWith(token)?.holding.lifeline !== lifeline) this.remove(lifeline, token);
  }

  private follow(changes: readonly LeaseChange[]): void {
    for (const { before, lease } of changes) {
      if (before?.lifeline === lease.holding?.lifeline) continue;
      if (before !== null) this.remove(before.lifeline, before.token);
      if (lease.holding !== null) this.add(lease.holding.lifeline, lease.holding.token);
    }
  }

  private add(lifeline: string | undefined, token: number): void {
    if (lifeline === undefined) return;
    const watched = this.byLifeline.get(lifeline) ?? {
      tokens: new Set<number>(),
      unwatch: this.witness.watch(lifeline, () => this.report(lifeline)),
    };
    watched.tokens.add(token);
    this.byLifeline.set(lifeline, watched);
  }

  private remove(lifeline: string | undefined, token: number): void {
    if (lifeline === undefined) return;
    const watched = this.byLifeline.get(lifeline);
    if (watched?.tokens.delete(token) !== true || watched.tokens.size > 0) return;
    watched.unwatch();
    this.byLifeline.delete(lifeline);
  }

  private report(lifeline: string): void {
    const { state, nodeId } = this.options;
    const tokens = [...(this.byLifeline.get(lifeline)?.tokens ?? [])];
    const leases = tokens.flatMap((token) => state.table.heldWith(token) ?? []);
    for (const service of new Set(leases.map((lease) => lease.service))) {
      const steps = leases
        .filter((lease) => lease.service === service)
        .map(({ name }) => ({ kind: 'witness', name, lifeline }) as const);
      while (steps.length > 0) void this.persist({ service, nodeId, steps: steps.splice(0, LEASE_STEPS_MAX) });
    }
  }

  private async persist(request: LeaseRequest): Promise<void> {
    const { send, timers } = this.options;
    const { signal } = this.closed;
    for (let tries = 0; tries < TRIES_MAX && !signal.aborted && !(await send(request)); tries++)
      await timers.sleep(backOffMs(BACK_OFF, tries), signal);
  }
}
