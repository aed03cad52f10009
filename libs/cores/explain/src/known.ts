/** The timeline behind a member's state: what was observed, when and by whom, up to the decision. */
import type { Evidence, ProbeResult, Why } from '@muster/contracts';
import { capital, formatDuration, reasonOf } from '@muster/wording';
import { stateOf } from './brief.js';
import { formatCheck } from './checked.js';
import { formatBriefly, happened } from './event.js';
import { isVerdictAgreed } from './why.js';

export interface Step {
  readonly atUnixMs: number;
  readonly text: string;
  /** Who saw it. */
  readonly by: readonly string[];
  /** `decision`: agreed by the coordinators. `now`: what is seen at this moment. */
  readonly kind: 'seen' | 'decision' | 'now';
}

const FOUND: Readonly<Record<ProbeResult, string>> = {
  answered: 'It answered a probe',
  accepted: 'It accepted connections, but did not answer',
  refused: 'Connections were refused',
  silent: 'It did not answer a probe',
};

/** The steps, oldest first. Ends with current observations if the member is watched. */
export function howWeKnow(why: Why, nowUnixMs: number): Step[] {
  const { lastVerdict, now, status, reason, reasonFacts, changedAtUnixMs } = why;
  const isOurs = lastVerdict !== null && isVerdictAgreed(why);
  const before = isOurs ? evidenceSteps(lastVerdict.evidence, lastVerdict.atUnixMs) : [];
  const decision: Step = {
    atUnixMs: isOurs ? lastVerdict.atUnixMs : changedAtUnixMs,
    text: `Marked ${stateOf({ status, marks: [] })}: ${happened({ from: null, to: status, reason, reasonFacts })}`,
    by: [],
    kind: 'decision',
  };
  const marks = (why.marked ?? []).map((action): Step => ({
    atUnixMs: action.atUnixMs,
    text: capital(formatBriefly(reasonOf(action))),
    by: [],
    kind: 'decision',
  }));
  const agreed = [...before, decision, ...marks].toSorted((a, b) => a.atUnixMs - b.atUnixMs);
  const since = agreed.at(-1)?.atUnixMs ?? 0;
  const checks = (why.checks ?? []).map((check): Step => ({
    atUnixMs: nowUnixMs,
    text: `The check ${formatCheck(check)}`,
    by: [],
    kind: 'now',
  }));
  // Nobody measures the silence of a member that has left.
  return now === null || status === 'LEFT'
    ? [...agreed, ...checks]
    : [...agreed, ...nowSteps(now, nowUnixMs, agreed, since)];
}

/** The last heartbeat, then the first occurrence of each probe result. */
function evidenceSteps({ silenceMs, probes }: Evidence, atUnixMs: number): Step[] {
  const last: Step = { atUnixMs: atUnixMs - silenceMs, text: 'Last heartbeat', by: [], kind: 'seen' };
  return [last, ...probeSteps(probes, atUnixMs)];
}

function probeSteps(probes: Evidence['probes'], nowUnixMs: number): Step[] {
  const found = new Map<ProbeResult, { atUnixMs: number; by: string[]; lagMs: number }>();
  for (const { by, result, ageMs, mainLagMs } of probes.toReversed()) {
    const known = found.get(result) ?? { atUnixMs: nowUnixMs - ageMs, by: [], lagMs: 0 };
    if (!known.by.includes(by)) known.by.push(by);
    known.lagMs = Math.max(known.lagMs, mainLagMs);
    found.set(result, known);
  }
  return [...found].map(([result, { atUnixMs, by, lagMs }]) => ({
    atUnixMs,
    text: lagMs > 0 ? `${FOUND[result]}: its event loop had been blocked for ${formatDuration(lagMs)}` : FOUND[result],
    by,
    kind: 'seen',
  }));
}

/** What came after the decision, and how it is at this moment. */
function nowSteps(now: Evidence, nowUnixMs: number, known: readonly Step[], sinceUnixMs: number): Step[] {
  const { silenceMs, mainLagMs } = now;
  const isSilent = silenceMs >= now.suspectAfterMs;
  const later = probeSteps(
    now.probes.filter(({ ageMs }) => nowUnixMs - ageMs > sinceUnixMs),
    nowUnixMs,
  );
  const newSteps = later.filter((step) => !known.some(({ text }) => text === step.text));
  const text = isSilent
    ? `No heartbeat for ${formatDuration(silenceMs)}${newSteps.length < later.length ? '; probes still give the same result' : ''}`
    : mainLagMs > 0
      ? `Its event loop has been blocked for ${formatDuration(mainLagMs)}`
      : `Last heartbeat ${formatDuration(silenceMs)} ago`;
  return [...(isSilent ? newSteps : []), { atUnixMs: nowUnixMs, text, by: [], kind: 'now' }];
}
