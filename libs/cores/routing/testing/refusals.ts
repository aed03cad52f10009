/** Plays callers with good and bad credentials against members that check them rightly or wrongly, on virtual time. */
import { type Candidate, RetryBudget, Router, Tries } from '../src/index.js';
import { seededFractions } from './mix.js';
import { seeded } from './traffic.js';

export interface Visit {
  readonly atMs: number;
  /** Counts the requests from 0. */
  readonly index: number;
  /** A number above 0 and below 1, drawn for this request. */
  readonly chance: number;
}

export interface Scene {
  readonly memberCount: number;
  readonly perSecond: number | ((atMs: number) => number);
  readonly seconds: number;
  readonly latencyMs?: number;
  /** The first member is alone in the caller's zone. */
  readonly isZoned?: boolean;
  readonly callerOf?: (visit: Visit) => string;
  readonly routeOf?: (visit: Visit) => string;
  readonly statusOf: (member: number, visit: Visit) => number;
}

export interface Outcome {
  readonly answers: readonly { readonly member: number; readonly status: number; readonly visit: Visit }[];
  /** The members that were named at any time, and those that are named at the end. */
  readonly named: ReadonlySet<number>;
  readonly stillNamed: readonly number[];
  readonly ejectedCountMax: number;
}

export function playRefusals(scene: Scene, seed: number): Outcome {
  const { memberCount, perSecond, seconds, latencyMs = 5, isZoned = false } = scene;
  const router = new Router();
  const facts = { incarnation: 1, status: 'HEALTHY', healthScore: 100, marks: [] } as const;
  const zoneOf = (index: number): string => (isZoned && index > 0 ? 'far' : 'near');
  router.update(
    Array.from({ length: memberCount }, (_, at): Candidate => ({ ...facts, nodeId: `${at}`, zone: zoneOf(at) })),
  );
  const shared = { router, budget: new RetryBudget(), random: seeded(seed), method: 'GET', zone: 'near' };
  const nextFraction = seededFractions(seed + 1_000_003);
  const answers: Outcome['answers'][number][] = [];
  const pending: { readonly atMs: number; readonly end: () => void }[] = [];
  const named = new Set<number>();
  let ejectedCountMax = 0;
  const gapMs = (atMs: number): number =>
    (-Math.log(nextFraction()) * 1000) / (typeof perSecond === 'number' ? perSecond : perSecond(atMs));
  for (let atMs = 0; atMs < seconds * 1000; atMs += gapMs(atMs)) {
    while (pending[0] !== undefined && pending[0].atMs <= atMs) pending.shift()?.end();
    const visit = { atMs, index: answers.length, chance: nextFraction() };
    const [caller, route] = [scene.callerOf?.(visit), scene.routeOf?.(visit)];
    const tries = new Tries({ ...shared, route, affinity: caller === undefined ? null : { key: caller } }, atMs);
    const nodeId = tries.next({ nowMs: atMs, isViewStale: false })?.nodeId ?? '';
    const status = scene.statusOf(Number(nodeId), visit);
    const tookMs = status < 400 ? latencyMs : 1;
    const result = { nodeId, incarnation: 1, nowMs: atMs + tookMs, status, caller, route };
    router.started(nodeId, atMs);
    pending.splice(pending.findLastIndex((other) => other.atMs <= result.nowMs) + 1, 0, {
      atMs: result.nowMs,
      end: () => {
        router.responded({ ...result, latencyMs: tookMs });
        router.finished({ ...result, outcome: 'answered' });
      },
    });
    answers.push({ member: Number(nodeId), status, visit });
    if (answers.length % 10 > 0) continue;
    for (const finding of router.findings(atMs)) named.add(Number(finding.nodeId));
    ejectedCountMax = Math.max(ejectedCountMax, router.ejected(atMs).size);
  }
  const stillNamed = router.findings(seconds * 1000).map(({ nodeId }) => Number(nodeId));
  return { answers, named, stillNamed, ejectedCountMax };
}
