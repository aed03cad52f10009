/** Carries out `formationStep` until the store belongs to a group. Settings cannot change that group afterwards. */
import { backOffMs } from '@muster/base';
import {
  type FoundingPromise,
  foundingPromiseSchema,
  type Logger,
  type RaftIntroduction,
  type RaftJoin,
} from '@muster/contracts';
import { formationStep, type Newcomer, type Unformed } from '@muster/raft-group';
import { foundingState } from './envelope.js';
import type { Found } from './introductions.js';
import { clusterIdOf } from './cluster-id.js';
import type { GroupStore, PeerClient, Platform } from './platform.js';

export interface Formed {
  readonly clusterId: string;
  /** The members at the time of founding or joining. */
  readonly peers: readonly Newcomer[];
}

/** Initial values of the formation counters. */
export const NO_FORMATION = { formationRounds: 0, joinsRefused: 0 };
const ROUND_MS = 300;
/** Shorter rounds after a promise: only a few answers are missing before the first election. */
const PROMISED_ROUND_MS = 100;
/** A round takes longer only if this process was stalled. */
const SEEN_MS_MAX = 3000;
/** A refusal needs an operator, so retries back off up to this time. */
const REFUSED_MS_MAX = 5000;
const PROMISE = 'promise';

export class Forming {
  /** `joining` once a group was found. */
  state: 'forming' | 'joining' = 'forming';
  /** Describes what formation is waiting for. */
  detail = 'looks for other coordinators';
  readonly counts = { ...NO_FORMATION };
  private promised: FoundingPromise | null;
  private refusals = 0;

  constructor(
    private readonly self: Unformed,
    private readonly store: GroupStore,
    private readonly introductions: PeerClient,
    private readonly logger: Logger,
    private readonly platform: Pick<Platform, 'timers' | 'random'>,
  ) {
    this.promised = promiseIn(store);
  }

  get promise(): FoundingPromise | null {
    return this.promised;
  }

  /** Resolves with null if aborted before there is a group. */
  async run(signal: AbortSignal): Promise<Formed | null> {
    while (!signal.aborted) {
      this.counts.formationRounds += 1;
      const found = await this.introductions.ask(signal);
      if (signal.aborted) break;
      // After a stall the answers are stale: a peer may since have lost its disk, and its promise with it.
      if (found.tookMs > SEEN_MS_MAX) continue;
      const formed = await this.step(found, signal);
      if (formed !== null) return formed;
      const round = this.state === 'forming' && this.promised !== null ? PROMISED_ROUND_MS : ROUND_MS;
      const wait = backOffMs({ pauseMsMin: round, pauseMsMax: REFUSED_MS_MAX }, this.refusals);
      await this.platform.timers.sleep(wait * (0.8 + this.platform.random() * 0.4), signal);
    }
    return null;
  }

  private async step(found: Found, signal: AbortSignal): Promise<Formed | null> {
    const step = formationStep(this.self, this.promised, found.introductions, clusterIdOf);
    switch (step.kind) {
      case 'wait':
        this.state = 'forming';
        this.refusals = 0;
        this.savePromise(step.promise);
        this.report(`${step.detail}${unanswered(found)}`);
        return null;
      case 'found':
        this.store.found(step.clusterId, foundingState(step.members));
        this.logger.info(
          { clusterId: step.clusterId, members: step.members.map(({ nodeId }) => nodeId) },
          'Raft group founded',
        );
        return { clusterId: step.clusterId, peers: step.members };
      case 'join':
        this.state = 'joining';
        return this.join(step.clusterId, step.via, signal);
    }
  }

  private savePromise(promise: FoundingPromise | null): void {
    if (promise === null || JSON.stringify(promise) === JSON.stringify(this.promised)) return;
    this.store.putNote(PROMISE, JSON.stringify(promise));
    this.promised = promise;
  }

  private async join(clusterId: string, via: readonly RaftIntroduction[], signal: AbortSignal): Promise<Formed | null> {
    const { cluster, nodeId, storeId, httpUrl, raftUrl } = this.self;
    const request: RaftJoin = { cluster, nodeId, storeId, httpUrl, raftUrl };
    const reasons: string[] = [];
    let refusals = 0;
    for (const url of whereToAsk(via)) {
      const outcome = await this.introductions.join(url, request, signal);
      if (outcome.kind === 'welcome' && outcome.answer.clusterId === clusterId) {
        this.store.found(clusterId, { hard: { term: 0, votedFor: null, commit: 0 }, snapshot: null, entries: [] });
        this.logger.info({ clusterId, by: url }, 'Raft group joined');
        return { clusterId, peers: outcome.answer.peers };
      }
      if (outcome.kind !== 'welcome') reasons.push(outcome.reason);
      if (outcome.kind !== 'refused') continue;
      this.counts.joinsRefused += 1;
      refusals = this.refusals + 1;
      break;
    }
    this.refusals = refusals;
    this.report(`the group ${clusterId} has not admitted this coordinator yet: ${reasons.at(-1) ?? 'nobody answered'}`);
    return null;
  }

  private report(detail: string): void {
    if (detail === this.detail) return;
    this.detail = detail;
    this.logger.info({ state: this.state }, detail);
  }
}

/** The last promise in this store, or null. */
export function promiseIn(store: GroupStore): FoundingPromise | null {
  const note = store.note(PROMISE);
  return note === null ? null : foundingPromiseSchema.parse(JSON.parse(note));
}

/** The leader first, then all others: any member forwards a join request. */
function whereToAsk(via: readonly RaftIntroduction[]): string[] {
  const leaders = via.flatMap(({ leaderHttpUrl }) => (leaderHttpUrl === null ? [] : [leaderHttpUrl]));
  return [...new Set([...leaders, ...via.map(({ httpUrl }) => httpUrl)])];
}

function unanswered({ problems }: Found): string {
  const shown = [...problems].slice(0, 4).map(([address, problem]) => `${address}: ${problem}`);
  return shown.length === 0 ? '' : ` (${shown.join('; ')})`;
}
