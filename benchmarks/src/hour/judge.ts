/** Compares what was seen in a drill with the faults that were made. Pure. All times are of one machine's wall clock. */
import type { MemberStatus, ProblemChange, Reason } from '@muster/contracts';
import { spread } from '../report.js';
import { SERVICES as SHOP_SERVICES } from '../corpus/applications/shop.js';
import { type Fault, roleOf } from './plan.js';

export interface MadeFault extends Fault {
  readonly beganUnixMs: number;
  readonly endedUnixMs: number;
  /** When its target worked again. */
  readonly recoveredUnixMs: number;
}

export interface Change {
  readonly nodeId: string;
  readonly status: MemberStatus;
  readonly reason: string;
  readonly reasonFacts?: Reason | undefined;
  readonly atUnixMs: number;
}

/** An instance of the shop that exited by itself, as it does when its database goes away. */
export interface Crash {
  readonly nodeId: string;
  readonly atUnixMs: number;
  readonly report: string;
}

export interface MemorySample {
  /** Names one process, and not its successor. */
  readonly process: string;
  readonly ageMs: number;
  readonly bytes: number;
}

/** Time in which the main thread of a member was ready to run and got no processor, as the kernel counts it. */
export interface Wait {
  readonly nodeId: string;
  readonly forMs: number;
  readonly untilUnixMs: number;
}

export interface Seen {
  readonly members: readonly string[];
  readonly faults: readonly MadeFault[];
  readonly changes: readonly Change[];
  readonly crashes: readonly Crash[];
  readonly records: { readonly acknowledged: number; readonly stored: number; readonly unread: number };
  readonly requests: {
    readonly answered: number;
    readonly failures: readonly { readonly what: string; readonly sentUnixMs: number; readonly failedUnixMs: number }[];
  };
  readonly memory: readonly MemorySample[];
  readonly waits: readonly Wait[];
  /** In the order of their arrival. */
  readonly notifications: readonly {
    readonly key: string;
    readonly openedAtUnixMs: number;
    readonly receivedUnixMs: number;
    readonly change: ProblemChange;
    readonly title: string;
  }[];
  /** Open problems and members that are not HEALTHY, at the end. */
  readonly unsettled: readonly string[];
}

export interface Finding {
  readonly claim: string;
  /** `open`: the run gave nothing to judge by. */
  readonly outcome: 'kept' | 'broken' | 'open';
  readonly basis: string;
  readonly breaches: readonly string[];
}

/** Evidence that was gathered during a fault may lead to a verdict this long after it. Milliseconds. */
const AFTERMATH_MS = 5000;
/** The drill may see an exit this much later than the cluster does. Milliseconds. */
const EXIT_SEEN_MS = 1000;
/** A shorter freeze must not end in DOWN: `failure.timeoutMs`, less the time in which a thawed process catches up. */
const FREEZE_TOLERATED_MS = 10_000;
/** A longer outage must end in DOWN: `failure.timeoutMs`, and time for an election and a lost broker. */
const OUTAGE_NOTICED_MS = 30_000;
/** A main loop that waits so long for a processor, so near to a verdict, really stands still. Milliseconds. */
const STARVED = { forMs: 500, nearMs: 1000 };
/** Heaps and caches fill during this time, and it takes twice as long again to see a trend. Milliseconds. */
const WARM_UP_MS = 10 * 60_000;
const MIB = 2 ** 20;
const GROWTH_MAX = { bytes: 16 * MIB, share: 0.15 };

export const timeOf = (unixMs: number): string => new Date(unixMs).toISOString().slice(11, 23);
const lengthMsOf = (fault: MadeFault): number => fault.endedUnixMs - fault.beganUnixMs;
const covers = (fault: MadeFault, unixMs: number): boolean =>
  unixMs >= fault.beganUnixMs && unixMs <= fault.recoveredUnixMs + AFTERMATH_MS;

function finding(claim: string, count: number, what: string, breaches: readonly string[]): Finding {
  const outcome = breaches.length > 0 ? 'broken' : count > 0 ? 'kept' : 'open';
  return { claim, outcome, basis: `${count} ${what}`, breaches };
}

export const judge = (seen: Seen): Finding[] => [
  exactCounts(seen),
  noFalseVerdict(seen),
  noMissedOutage(seen),
  requestsBetweenFaults(seen),
  flatMemory(seen),
  problemsClosed(seen),
  crashesDuringFaults(seen),
  noBystanderBlamed(seen),
];

function exactCounts({ records: { acknowledged, stored, unread } }: Seen): Finding {
  return finding('every acknowledged record is stored once, and read', acknowledged, 'records', [
    ...(stored === acknowledged ? [] : [`${stored} are stored`]),
    ...(unread === 0 ? [] : [`the Kafka consumers have not read ${unread}`]),
  ]);
}

function isStarved({ nodeId, status, reasonFacts, atUnixMs }: Change, waits: readonly Wait[]): boolean {
  if (status !== 'SUSPECT' || reasonFacts?.kind !== 'blocked') return false;
  const near = waits.filter(
    (wait) => wait.nodeId === nodeId && Math.abs(wait.untilUnixMs - atUnixMs) <= STARVED.nearMs,
  );
  return near.reduce((sum, { forMs }) => sum + forMs, 0) >= STARVED.forMs;
}

/** Whether the member had exited by itself in the same round. */
function followsCrash({ nodeId, status, atUnixMs }: Change, { crashes, faults }: Seen): boolean {
  const earlier = crashes.filter((crash) => crash.nodeId === nodeId && crash.atUnixMs <= atUnixMs + EXIT_SEEN_MS);
  const round = faults.filter((fault) => covers(fault, atUnixMs));
  return status !== 'LEFT' && earlier.some((crash) => round.some((fault) => covers(fault, crash.atUnixMs)));
}

function noFalseVerdict(seen: Seen): Finding {
  const { changes, faults, waits } = seen;
  const verdicts = changes.filter(({ status }) => status === 'SUSPECT' || status === 'DOWN' || status === 'LEFT');
  const judged = verdicts.filter((change) => !isStarved(change, waits));
  const breaches = judged.flatMap((change) => {
    const { nodeId, status, reason, atUnixMs } = change;
    const fault = faults.findLast((one) => one.target === nodeId && covers(one, atUnixMs));
    const why = followsCrash(change, seen) ? null : whyFalse(change, fault);
    return why === null ? [] : [`${timeOf(atUnixMs)} ${nodeId} was ${status}, although ${why}: ${reason}`];
  });
  const what = `faults, ${verdicts.length} verdicts, ${verdicts.length - judged.length} on members that got no processor`;
  return finding('no verdict is false', faults.length, what, breaches);
}

function whyFalse({ status, reasonFacts }: Change, fault: MadeFault | undefined): string | null {
  if (fault === undefined) return 'it was not harmed';
  if (status === 'LEFT') return 'nobody told it to leave';
  if (status !== 'DOWN' || fault.kind === 'kill') return null;
  if (reasonFacts?.kind === 'crashed') return 'its process lived';
  const isPause = fault.kind === 'freeze' && lengthMsOf(fault) < FREEZE_TOLERATED_MS;
  return isPause ? `it was frozen for only ${lengthMsOf(fault)} ms` : null;
}

function noMissedOutage({ members, changes, faults }: Seen): Finding {
  const outages = faults.filter(
    (fault) => members.includes(fault.target) && fault.kind !== 'loss' && lengthMsOf(fault) >= OUTAGE_NOTICED_MS,
  );
  const isNoticed = (fault: MadeFault): boolean =>
    changes.some(
      ({ nodeId, status, atUnixMs }) => nodeId === fault.target && status === 'DOWN' && covers(fault, atUnixMs),
    );
  const breaches = outages
    .filter((fault) => !isNoticed(fault))
    .map((fault) => `${timeOf(fault.beganUnixMs)} ${fault.target}: ${fault.kind} for ${lengthMsOf(fault)} ms`);
  return finding('every long outage of a member ends in DOWN', outages.length, 'outages', breaches);
}

function requestsBetweenFaults({ requests: { answered, failures }, faults }: Seen): Finding {
  const breaches = failures
    .filter(
      ({ sentUnixMs, failedUnixMs }) =>
        !faults.some((fault) => covers(fault, sentUnixMs) || covers(fault, failedUnixMs)),
    )
    .map(({ what, sentUnixMs }) => `${timeOf(sentUnixMs)} ${what}`);
  const what = `answers, ${failures.length - breaches.length} failures during faults`;
  return finding('no request fails between faults', answered, what, breaches);
}

/** Compares medians, because garbage collection makes a sawtooth. */
function flatMemory({ memory }: Seen): Finding {
  const warm = memory.filter(({ ageMs }) => ageMs >= WARM_UP_MS);
  const growths = [...new Set(warm.map(({ process }) => process))].flatMap((process) => {
    const samples = warm.filter((sample) => sample.process === process);
    const third = Math.floor(samples.length / 3);
    if (third === 0 || samples.at(-1)!.ageMs < 3 * WARM_UP_MS) return [];
    const median = (part: readonly MemorySample[]): number => spread(part.map(({ bytes }) => bytes)).p50;
    return [{ process, first: median(samples.slice(0, third)), last: median(samples.slice(-third)) }];
  });
  const breaches = growths
    .filter(({ first, last }) => last - first > Math.max(GROWTH_MAX.bytes, GROWTH_MAX.share * first))
    .map(
      ({ process, first, last }) => `${process} grew from ${Math.round(first / MIB)} to ${Math.round(last / MIB)} MiB`,
    );
  const most = Math.max(0, ...growths.map(({ first, last }) => last - first));
  const what = `processes that ran for 30 minutes${most > 0 ? `, largest growth ${Math.ceil(most / MIB)} MiB` : ''}`;
  return finding('memory is flat', growths.length, what, breaches);
}

/** The changes that the webhook received for each problem. */
function changesByProblem(
  notifications: Seen['notifications'],
): (readonly [name: string, changes: readonly ProblemChange[]])[] {
  const problems = new Map<string, ProblemChange[]>();
  for (const { key, openedAtUnixMs, change } of notifications) {
    const name = `${key} of ${timeOf(openedAtUnixMs)}`;
    problems.set(name, [...(problems.get(name) ?? []), change]);
  }
  return [...problems];
}

export const missingClosings = (notifications: Seen['notifications']): string[] =>
  changesByProblem(notifications).flatMap(([name, changes]) =>
    changes.includes('closed') ? [] : `${name}: its closing was not told`,
  );

function problemsClosed({ notifications, unsettled }: Seen): Finding {
  const problems = changesByProblem(notifications);
  const unopened = problems.flatMap(([name, [first]]) =>
    first === 'closed' ? `${name}: its opening was not told` : [],
  );
  const breaches = [...unsettled, ...missingClosings(notifications), ...unopened];
  return finding('every problem is closed at the end', problems.length, 'problems told', breaches);
}

/** Trouble in Muster must never end a program that runs under the preload. */
function crashesDuringFaults({ crashes, faults }: Seen): Finding {
  const isExplained = ({ nodeId, atUnixMs }: Crash): boolean =>
    faults.some(
      (fault) =>
        covers(fault, atUnixMs) && (fault.target === nodeId || ['postgres', 'broker'].includes(roleOf(fault.target))),
    );
  const breaches = crashes
    .filter((crash) => !isExplained(crash))
    .map(({ nodeId, atUnixMs, report }) => `${timeOf(atUnixMs)} ${nodeId}: ${report}`);
  return finding(
    'the shop crashes only when it or its servers are harmed',
    faults.length,
    `faults, ${crashes.length} crashes`,
    breaches,
  );
}

/** A service that suffers from another's fault belongs in that problem, and gets no message of its own. */
export function noBystanderBlamed({ notifications, faults }: Pick<Seen, 'notifications' | 'faults'>): Finding {
  const openings = notifications.filter(({ change }) => change === 'opened');
  const breaches = openings
    .filter(({ key }) => SHOP_SERVICES.some((service) => key === `service/${service}`))
    .filter(
      ({ key, openedAtUnixMs }) =>
        !faults.some((fault) => key === `service/${roleOf(fault.target)}` && covers(fault, openedAtUnixMs)),
    )
    .map(({ title, openedAtUnixMs }) => `${timeOf(openedAtUnixMs)} ${title}`);
  return finding('no message blames a service of the shop that was not harmed', openings.length, 'openings', breaches);
}
