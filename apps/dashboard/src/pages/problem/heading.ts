/** The first lines of a problem's page. Pure. */
import type { Problem } from '@muster/contracts';
import { capital, isAccepted } from '@muster/explain';
import { shapeOf } from '../../data/problems.js';
import type { Status } from '../../parts/badge.js';
import { subjectOf } from '../../parts/silences/texts.js';

export interface Heading {
  readonly title: string;
  readonly tab: string;
  readonly status: Status;
}

/** By the fault, or else by the kind. Any other problem is only said to have been there. */
const PAST: Readonly<Record<string, string>> = {
  unavailable: 'was unavailable',
  timeout: 'did not answer in time',
  overload: 'was overloaded',
  auth: 'refused credentials',
  pool: 'ran out of connections',
  start: 'failed at start',
  rejected: 'refused requests',
  'no-traffic': 'got no traffic',
  bug: 'had errors',
  schema: 'had errors',
  down: 'was down',
  lost: 'lost members',
  damped: 'was flapping',
  'too-few': 'had too few members',
  'not-ready': 'was not ready',
  degraded: 'was degraded',
  stuck: 'was stuck',
  overtaken: 'was overtaken by retention',
  zone: 'fell silent',
  majority: 'had no quorum',
};

/** The texts of a problem are in the present tense, so the title of a closed one is made from its facts. */
function pastTitleOf({ key, kind, fault = '', cause, service, group }: Problem): string {
  if (kind === 'majority') return `The coordinators ${PAST[kind]}`;
  const named = key.startsWith('dependency/') ? cause?.name : key.startsWith('service/') ? service : undefined;
  const subject = named ?? (group === undefined ? subjectOf(key) : `Group ${group}`);
  // The fault `down` is also that of a service that has lost one member of many.
  const byFault = fault.startsWith('slow')
    ? 'was slow'
    : fault === 'down' && kind !== 'down'
      ? PAST['lost']
      : PAST[fault];
  return `${subject} ${byFault ?? PAST[kind] ?? 'had a problem'}`;
}

export function headingOf(problem: Problem): Heading {
  const { title, severity, closedAtUnixMs, partOf, timeline } = problem;
  if (closedAtUnixMs === undefined) return { title, tab: title, status: [shapeOf(problem), severity] };
  const end = partOf !== undefined ? 'merged' : isAccepted({ timeline }) ? 'accepted' : 'resolved';
  const past = pastTitleOf(problem);
  return { title: past, tab: `${capital(end)}: ${past}`, status: [end === 'resolved' ? 'healthy' : 'left', end] };
}

/** `unknown`: the coordinators have said that they keep no such problem. `unreadable`: they have said nothing. */
export type Absence = 'unknown' | 'unreadable';

export const MISSING_HEADINGS: Readonly<Record<Absence, Record<'headline' | 'lead', string>>> = {
  unknown: {
    headline: 'No such problem is known.',
    lead: 'A problem is kept while it is open, and for 30 days after it has closed.',
  },
  unreadable: {
    headline: 'This problem cannot be read right now.',
    lead: 'It may still be open. The coordinators are not answering, and this page keeps asking.',
  },
};
