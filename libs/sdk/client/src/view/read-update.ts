/**
 * Parses the events of `/cluster/watch`, at any detail level and from any release.
 *
 * Hand-written, for the fields that a client uses, because the contract schemas would outweigh the rest of the client.
 * A test checks that both agree. Invalid input is skipped and never throws.
 */
import type { MemberMark, MemberStatus } from '@muster/contracts';
import type { Instance } from './instance.js';

/** `index` is the log index, which only grows. */
export type Update =
  | {
      readonly kind: 'snapshot';
      readonly index: number;
      readonly hasQuorum: boolean;
      readonly ageMs: number;
      readonly members: readonly Member[];
      readonly braked: readonly string[];
    }
  | { readonly kind: 'member'; readonly index: number; readonly member: Member }
  | { readonly kind: 'removed'; readonly index: number; readonly nodeId: string }
  | { readonly kind: 'braked'; readonly index: number; readonly nodeIds: readonly string[] }
  | {
      readonly kind: 'pulse';
      readonly index: number;
      readonly hasQuorum: boolean;
      readonly ageMs: number;
      readonly scores: readonly (readonly [nodeId: string, healthScore: number])[];
    };

/** `url` is null for a member that serves no HTTP. An excluded member is no instance of its service. */
export type Member = Omit<Instance, 'url'> & {
  readonly url: string | null;
  readonly isExcluded?: true;
  readonly eventLoopBlockedMs?: number;
};

type Fields = Readonly<Record<string, unknown>>;
/** Records, so that the compiler checks for completeness. */
const STATUSES: Readonly<Record<MemberStatus, true>> = {
  JOINING: true,
  HEALTHY: true,
  DEGRADED: true,
  SUSPECT: true,
  DOWN: true,
  LEAVING: true,
  LEFT: true,
};
const MARKS: Readonly<Record<MemberMark, true>> = { cordoned: true, draining: true, damped: true };

/** Null for invalid and unknown events. */
export function readUpdate(data: string): Update | null {
  let from: Fields | null;
  try {
    from = asFields(JSON.parse(data));
  } catch {
    return null;
  }
  if (from === null) return null;
  if (from['kind'] === 'snapshot') return snapshot(asFields(from['status']));
  const index = count(from['index']);
  switch (from['kind']) {
    case 'member': {
      const member = readMember(from['member']);
      return member === null ? null : { kind: 'member', index, member };
    }
    case 'removed':
      return typeof from['nodeId'] === 'string' ? { kind: 'removed', index, nodeId: from['nodeId'] } : null;
    case 'brakes':
      return { kind: 'braked', index, nodeIds: brakedIn(from['brakes']) };
    case 'pulse':
      return {
        kind: 'pulse',
        index,
        hasQuorum: from['hasQuorum'] === true,
        ageMs: count(from['ageMs']),
        scores: [...scoresIn(from['scores']), ...readingsIn(from['pulses'])],
      };
    default:
      return null;
  }
}

function snapshot(status: Fields | null): Update | null {
  const membership = asFields(status?.['membership']);
  if (status === null || membership === null) return null;
  return {
    kind: 'snapshot',
    index: count(status['index']),
    hasQuorum: status['hasQuorum'] === true,
    ageMs: count(status['ageMs']),
    members: Object.values(membership).flatMap((value) => readMember(value) ?? []),
    braked: brakedIn(status['brakes']),
  };
}

function readMember(value: unknown): Member | null {
  const from = asFields(value);
  if (from === null) return null;
  const { nodeId, incarnation, service, status, healthScore, httpUrl, zone, tags, marks, reason } = from;
  if (typeof nodeId !== 'string' || typeof service !== 'string' || !Number.isSafeInteger(incarnation)) return null;
  if (typeof status !== 'string' || !Object.hasOwn(STATUSES, status)) return null;
  return {
    nodeId,
    incarnation: incarnation as number,
    service,
    ...addressOf(httpUrl),
    ...(asFields(from['excluded']) !== null && { isExcluded: true }),
    zone: typeof zone === 'string' ? zone : '',
    tags: (asFields(tags) ?? {}) as Instance['tags'],
    status: status as MemberStatus,
    reason: typeof reason === 'string' ? reason : '',
    healthScore: count(healthScore),
    marks: list(marks).filter((mark): mark is MemberMark => typeof mark === 'string' && Object.hasOwn(MARKS, mark)),
    ...failingOf(asFields(from['failing'])),
    ...(typeof from['eventLoopBlockedMs'] === 'number' && { eventLoopBlockedMs: from['eventLoopBlockedMs'] }),
    ...(typeof from['addressTakenBy'] === 'string' && { addressTakenBy: from['addressTakenBy'] }),
  };
}

function addressOf(httpUrl: unknown): Pick<Member, 'url' | 'basePath'> {
  const url = typeof httpUrl === 'string' && URL.canParse(httpUrl) ? new URL(httpUrl) : null;
  if (url?.protocol !== 'http:' && url?.protocol !== 'https:') return { url: null };
  const basePath = url.pathname.replace(/\/+$/, '');
  return basePath === '' ? { url: url.origin } : { url: url.origin, basePath };
}

function failingOf(from: Fields | null): Pick<Member, 'failing'> {
  const { cause, detail, isOut } = from ?? {};
  if (typeof cause !== 'string') return {};
  // A client may well reach a member that no gateway can connect to.
  const isOutHere = isOut === true && cause !== 'unreached';
  return { failing: { cause, detail: typeof detail === 'string' ? detail : '', isOut: isOutHere } };
}

const brakedIn = (brakes: unknown): readonly string[] =>
  list(brakes).flatMap((brake) => list(asFields(brake)?.['nodeIds']).filter((nodeId) => typeof nodeId === 'string'));

/** Scores in the format of `detail=brief`. */
const scoresIn = (scores: unknown): readonly (readonly [string, number])[] =>
  list(scores).flatMap((pair) => {
    const [nodeId, score] = list(pair);
    return typeof nodeId === 'string' ? [[nodeId, count(score)] as const] : [];
  });

/** Scores as sent without `detail`, and by releases that do not support it. */
const readingsIn = (pulses: unknown): readonly (readonly [string, number])[] =>
  list(pulses).flatMap((pulse) => {
    const { nodeId, healthScore } = asFields(pulse) ?? {};
    return typeof nodeId === 'string' ? [[nodeId, count(healthScore)] as const] : [];
  });

const asFields = (value: unknown): Fields | null =>
  typeof value === 'object' && value !== null ? (value as Fields) : null;
const list = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
const count = (value: unknown): number => (typeof value === 'number' && value >= 0 ? value : 0);
