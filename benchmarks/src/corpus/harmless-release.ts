/**
 * Puts a harmless release into a recording. Until that moment, the processes of a service get an older version and an
 * earlier incarnation. From then on they are the recorded ones, and count their work from zero.
 */
import type { Beat, Histogram, Results } from '@muster/contracts';
import type { Line, Watched } from '@muster/problems';
import type { Cause, Truth } from './score/cause.js';
import type { Message } from './score/messages.js';

const ROLES = ['faulty', 'caller', 'unrelated'];
const OLD_VERSION = '0.0.0';
/** The old version serves for at least this long, and the new one too, before the fault begins. */
const SERVED_MS = 10_000;

export const advisesInsertedRollback = (messages: readonly Message[]): boolean =>
  messages.some(({ problems }) => problems.some(({ advice }) => advice.includes(`back to ${OLD_VERSION}`)));

/** Returns the function that rewrites each line, or undefined if no service has that role and enough calm time. */
export function insertRelease(
  lines: readonly Line[],
  cause: Cause | null,
  truth: Truth,
  role: string,
  leadSeconds: number,
): ((line: Line) => Line) | undefined {
  if (!ROLES.includes(role)) throw new Error(`--release must be one of ${ROLES.join(', ')}.`);
  const beats = lines.flatMap((line) => (line.kind === 'beat' && line.beat.results?.count ? line.beat : []));
  const faultyKeys = cause?.parties.flatMap((party) => truth.keys[party] ?? []) ?? [];
  const isHurt = ({ sentUnixMs, results }: Beat): boolean =>
    sentUnixMs > truth.beganUnixMs && results?.calls?.some(({ failures, slow }) => failures ?? slow) === true;
  const releasedAt = new Map<string, number>();
  for (const [service, own] of Map.groupBy(beats, (beat) => beat.service)) {
    const ownRole = faultyKeys.includes(`service/${service}`) ? 'faulty' : own.some(isHurt) ? 'caller' : 'unrelated';
    const atUnixMs = Math.max(truth.calmUntilUnixMs - 1000 * leadSeconds, own[0]!.sentUnixMs + SERVED_MS);
    if (ownRole === role && atUnixMs <= truth.calmUntilUnixMs - SERVED_MS) releasedAt.set(service, atUnixMs);
  }
  return releasedAt.size === 0 ? undefined : createRewrite(releasedAt);
}

function createRewrite(releasedAt: ReadonlyMap<string, number>): (line: Line) => Line {
  const lastOld = new Map<string, { seq: number; results: Results; histograms: Map<string, Histogram> }>();
  const members: Watched[] = [];
  const isOld = (service: string, unixMs: number): boolean => unixMs < (releasedAt.get(service) ?? -Infinity);
  const makeOld = <Process extends Beat | Watched>(process: Process): Process => ({
    ...process,
    incarnation: process.incarnation - 1,
    tags: { ...process.tags, version: OLD_VERSION },
  });

  const rewriteBeat = (beat: Beat): Beat => {
    const id = `${beat.nodeId} ${beat.incarnation}`;
    const old = lastOld.get(id);
    if (!isOld(beat.service, beat.sentUnixMs)) {
      if (old === undefined) return beat;
      const results = beat.results && restartCounts(beat.results, old.results, old.histograms);
      return { ...beat, seq: beat.seq - old.seq, ...(results && { results }) };
    }
    const histograms = old?.histograms ?? new Map<string, Histogram>();
    for (const histogram of beat.results?.durations ?? []) histograms.set(histogram.of, histogram);
    lastOld.set(id, { seq: beat.seq, results: { count: 0, failed: 0, ...old?.results, ...beat.results }, histograms });
    return makeOld(beat);
  };

  return (line) => {
    if (line.kind === 'beat') return { ...line, beat: rewriteBeat(line.beat) };
    if (line.kind !== 'tick') return line;
    for (const [at, member] of line.members) members[Math.min(at, members.length)] = member;
    members.splice(line.memberCount);
    const shown = members.map((member) => (isOld(member.service, line.nowUnixMs) ? makeOld(member) : member));
    return { ...line, members: [...shown.entries()] };
  };
}

function subtract<Counts extends object>(now: Counts, old: Counts | undefined, fields: (keyof Counts)[]): Counts {
  const known = fields.filter((field) => now[field] !== undefined);
  const differences = known.map((field) => [field, Math.max(0, Number(now[field]) - Number(old?.[field] ?? 0))]);
  return { ...now, ...Object.fromEntries(differences) };
}

/** The counts of caught errors and of topics stay as they are. */
function restartCounts(now: Results, old: Results, histograms: ReadonlyMap<string, Histogram>): Results {
  const { durations, usage } = now;
  return {
    ...subtract(now, old, ['count', 'failed', 'redirected', 'refused', 'unmatched']),
    ...(durations && { durations: durations.map((next) => restartHistogram(next, histograms.get(next.of))) }),
    ...(usage && { usage: subtract(usage, old.usage, ['upMs', 'n', 'ms', 'busyMs', 'cpuMs', 'runQueueMs', 'gcMs']) }),
  };
}

function restartHistogram(now: Histogram, old: Histogram | undefined): Histogram {
  if (old === undefined) return now;
  const oldBuckets = old.n.split(',');
  const buckets = now.n.split(',').map((n, at) => Number(n) - Number(oldBuckets[at + now.from - old.from] ?? 0));
  const uses = now.uses?.map((use) => {
    const oldUse = old.uses?.find(({ to }) => to === use.to);
    return subtract(use, oldUse, ['n', 'ms', 'poolMs', 'waitMs']);
  });
  const counts = subtract(now, old, ['ms', 'failed', 'redirected', 'refused', 'untimed', 'busyMs']);
  return { ...counts, n: buckets.join(), ...(uses && { uses }) };
}
