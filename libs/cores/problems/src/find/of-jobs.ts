/** A job or script whose runs keep failing. Its problem closes when a run succeeds, or when nobody runs it any more. */
import { plain, formatNumber } from '@muster/explain';
import { type Facts, type Finding, type Findings, type Job, naming, type Script } from './facts.js';

type Kind = 'job' | 'script';
type Outlook = Pick<Finding, 'severity' | 'advice'> & { readonly text: string };

/**
 * A new leader gets a report within this time: from the instances of every job, and from a weekly script's next run.
 */
const SEEN_WITHIN_MS: Readonly<Record<Kind, number>> = { job: 60_000, script: 8 * 86_400_000 };
const NAME_SHOWN_MAX = 120;
const ERROR_SHOWN_MAX = 400;

const keyOf = (kind: Kind, { service, name }: Script): string => `${kind}/${service}/${name}`;

export function ofJobs(facts: Facts, open: ReadonlySet<string>): Pick<Findings, 'found' | 'unknown'> {
  const { jobs = [], scripts = [], nowUnixMs } = facts;
  const found = [
    ...jobs.flatMap((job) => findingOf('job', job, (nodeId) => outlookOf(job, nodeId), nowUnixMs)),
    ...scripts.flatMap((script) => findingOf('script', script, outlookOfScript, nowUnixMs)),
  ];
  const unknown = [...unknownOf('job', jobs, facts, open), ...unknownOf('script', scripts, facts, open)];
  return { found, unknown: new Set(unknown) };
}

/** The open problems of which no success is known. */
function unknownOf(kind: Kind, seen: readonly Script[], facts: Facts, open: ReadonlySet<string>): string[] {
  const keys = [...open].filter((key) => key.startsWith(`${kind}/`));
  if (keys.length === 0) return [];
  const isWell = new Map(seen.map((one) => [keyOf(kind, one), one.isWell]));
  const hasSeenAll = facts.nowUnixMs - facts.sinceUnixMs >= SEEN_WITHIN_MS[kind];
  return keys.filter((key) => !(isWell.get(key) ?? hasSeenAll));
}

function findingOf(kind: Kind, job: Script, outlook: (nodeId: string) => Outlook, nowUnixMs: number): Finding[] {
  const { service, name, failure } = job;
  if (failure === null) return [];
  const { nodeId, count, error } = failure;
  const { severity, advice, text } = outlook(nodeId);
  const runs = count === 1 ? 'A run has' : `${formatNumber(count)} runs in a row have`;
  const where = kind === 'script' && count > 1 ? `, the last one on ${nodeId}` : ` on ${nodeId}`;
  return [
    {
      key: keyOf(kind, job),
      kind: 'failing',
      severity,
      title: `The ${kind} '${shortened(name, NAME_SHOWN_MAX)}' of ${service} keeps failing`,
      reason: `${runs} failed${where}, with "${shortened(error, ERROR_SHOWN_MAX)}". ${text}`.trimEnd(),
      advice: `${advice} The problem is over when a run succeeds.`,
      service,
      // The node of a script is no member.
      ...naming(kind === 'job' ? [nodeId] : []),
      openedAtUnixMs: nowUnixMs,
    },
  ];
}

function outlookOf({ holder, hasFitCandidate }: Job, nodeId: string): Outlook {
  const unmoved = hasFitCandidate ? 'Another member will take it over.' : 'No other member can take it over.';
  const isMoved = holder !== null && holder !== nodeId;
  return {
    severity: hasFitCandidate ? 'warning' : 'critical',
    advice: `Read the log of ${nodeId}.`,
    text: isMoved ? `${holder} has the lease now, and no run has succeeded there yet.` : unmoved,
  };
}

const outlookOfScript = (nodeId: string): Outlook => ({
  severity: 'warning',
  advice: `Read the output of the command on ${nodeId}.`,
  text: '',
});

function shortened(given: string, lengthMax: number): string {
  const text = plain(given);
  return text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text;
}
