/** How the answer to "why" is laid out on a terminal: a sentence, then the facts, then what would change it. */
import type { Evidence, LeaseView, ProbeResult, Reason, Why } from '@muster/contracts';
import {
  EVIDENCE_LABELS,
  formatAuthor,
  formatCheck,
  formatDamping,
  formatDeadlines,
  formatDoubled,
  formatDuration,
  formatLane,
  formatLoop,
  formatObserver,
  formatReason,
  formatRhythm,
  formatUnreached,
  isOrder,
  isVerdictAgreed,
  type Reader,
  reasonOf,
  splitAdvice,
  verdictSentence,
  whatToDo,
  whatWouldChange,
} from '@muster/explain';
import { padRight, formatClock, wrap } from './layout.js';
import type { Colours } from './terminal.js';
import { marksOf } from './marks.js';
import { shortened } from './printable.js';
import { paintMember } from './timeline.js';

export interface ExplainOptions {
  readonly colours: Colours;
  /** Maximum line width in characters; null for no limit. */
  readonly columns: number | null;
  readonly nowUnixMs: number;
  /** Builds the full command line for this cluster from arguments such as `drain a`. */
  readonly command: (args: string) => string;
  /** Leases of the cluster. Those that the member holds are shown. */
  readonly leases?: readonly LeaseView[];
}

const INDENT = 2;
const LABEL_WIDTH = 11;
const LEASES_SHOWN_MAX = 5;
const BARS = '▁▂▃▄▅▆▇█';
/** φ that fills the bars: twice the usual limit, so that the limit is in the middle. */
const PHI_SHOWN_MAX = 16;

type Fact = readonly [label: string, ...lines: string[]];

export function explain(why: Why, options: ExplainOptions): string[] {
  const { colours, nowUnixMs } = options;
  const { bold, dim, yellow } = colours;
  const marks = marksOf(why)
    .map((mark) => ` ${yellow(mark)}`)
    .join('');
  const since = dim(
    `since ${formatClock(why.changedAtUnixMs)}, ${formatDuration(nowUnixMs - why.changedAtUnixMs)} ago`,
  );
  const reader: Reader = {
    nowUnixMs,
    clock: formatClock,
    formatAction: (action, nodeId) => options.command(`${action} ${nodeId}`),
  };
  return [
    `${bold(why.nodeId)}  ${paintMember(colours, why)}${marks}${why.isUnknown ? '' : `  ${since}`}`,
    '',
    ...indented(verdictSentence(why, nowUnixMs), options.columns),
    '',
    ...factsOf(why, nowUnixMs).flatMap((fact) => laidOut(fact, options)),
    ...laidOut(['leases', ...leaseLines(why, options)], options),
    ...laidOut(['next', ...whatWouldChange(why, reader)], options),
    ...adviceLines(whatToDo(why, reader), options),
  ];
}

/** The reason of an action begins with its verb, which would repeat the mark. */
function formatMarkCause(reason: Reason): string {
  return isOrder(reason) ? ` ${formatAuthor(reason)}` : `: ${formatReason(reason)}`;
}

function factsOf(why: Why, nowUnixMs: number): Fact[] {
  const { lastVerdict, marked = [], doubled = null } = why;
  return [
    ['agreed', `${why.status}: ${formatReason(reasonOf(why))} (last change at index ${why.index}, term ${why.term})`],
    ...(marked.length === 0
      ? []
      : [
          [
            'marks',
            ...marked.map((set) => `${set.mark} since ${formatClock(set.atUnixMs)}${formatMarkCause(reasonOf(set))}`),
          ] as const,
        ]),
    ...(doubled === null ? [] : [['node id', formatDoubled(doubled, nowUnixMs)] as const]),
    ...seenFacts(why),
    ['observer', formatObserver(why)],
    ...(why.brake === '' ? [] : [['brake', `not marked DOWN for missing heartbeats alone: ${why.brake}`] as const]),
    ['damping', formatDamping(why.damping)],
    ...(lastVerdict === null ? [] : [verdictFact(lastVerdict, isVerdictAgreed(why), nowUnixMs)]),
  ];
}

function leaseLines({ nodeId }: Why, { leases = [], command }: ExplainOptions): string[] {
  const held = leases.flatMap(({ name, holder }) =>
    holder?.nodeId === nodeId && holder.state === 'held'
      ? [`${shortened(name)}: held for ${formatDuration(holder.ageMs)}, token ${holder.token}`]
      : [],
  );
  if (held.length <= LEASES_SHOWN_MAX) return held;
  return [...held.slice(0, LEASES_SHOWN_MAX), `and ${held.length - LEASES_SHOWN_MAX} more: \`${command('leases')}\``];
}

function seenFacts({ now, checks, status, failing }: Why): Fact[] {
  if (checks !== undefined) return [['checks', ...checks.map(formatCheck)]];
  // Nobody measures the silence of a member that has left.
  if (status === 'LEFT') return [];
  if (now === null) return [['seen now', 'nothing: this coordinator is not monitoring it']];
  return status === 'DOWN' ? goneFacts(now) : evidenceFacts(now, failing !== undefined);
}

/** The facts for a member that is DOWN. Its rhythm and deadlines no longer matter. */
function goneFacts({ class: evidence, silenceMs, probes }: Evidence): Fact[] {
  // Such a member is no longer probed, so without probes only its silence is worth showing.
  const isExpected = evidence === 'late' || evidence === 'alive' || (evidence === 'unreachable' && probes.length === 0);
  return [
    [
      'seen now',
      `${isExpected ? '' : `${evidence}: ${EVIDENCE_LABELS[evidence]}; `}last heard from ${formatDuration(silenceMs)} ago`,
    ],
    ...(probes.length === 0 ? [] : [['probes', ...probeLines(probes)] as const]),
  ];
}

function evidenceFacts(now: Evidence, isFailing: boolean): Fact[] {
  // The class `overloaded` also stands for faults that have nothing to do with load.
  const seen =
    isFailing && now.class === 'overloaded' ? EVIDENCE_LABELS.alive : `${now.class}: ${EVIDENCE_LABELS[now.class]}`;
  const { silenceMs, phi } = now;
  const rhythm = formatRhythm(now);
  const unreached = formatUnreached(now);
  return [
    ['seen now', `${seen}; last heard from ${formatDuration(silenceMs)} ago, phi ${phi.toFixed(1)}`],
    ['deadlines', formatDeadlines(now)],
    ...(rhythm === '' ? [] : [['rhythm', rhythm] as const]),
    ...(now.phiTrace.length > 1 ? [['phi', ...phiLines(now)] as const] : []),
    ...(now.isLoopUnmeasured === true ? [] : [['event loop', formatLoop(now)] as const]),
    ['connection', formatLane(now)],
    ...(unreached.length === 0 ? [] : [['requests', ...unreached] as const]),
    [
      'probes',
      ...(now.probes.length === 0
        ? [now.class === 'alive' ? 'none: there was no reason to probe it' : 'none']
        : probeLines(now.probes)),
    ],
  ];
}

/** Bars for the φ of growing silence, and under them where the member is now. */
function phiLines({ phiTrace, silenceMs, phi }: Evidence): string[] {
  const untilMs = Math.max(...phiTrace.map((point) => point.silenceMs), 1);
  const top = Math.min(PHI_SHOWN_MAX, Math.max(1, ...phiTrace.map((point) => point.phi)));
  const bars = phiTrace
    .map((point) => BARS[Math.min(BARS.length - 1, Math.floor((point.phi / top) * (BARS.length - 1) + 0.5))] ?? ' ')
    .join('');
  const at = Math.min(phiTrace.length - 1, Math.round((silenceMs / untilMs) * (phiTrace.length - 1)));
  const last = phiTrace.at(-1)?.phi ?? 0;
  return [
    `${bars}  silence of 0 to ${formatDuration(untilMs)} gives phi 0 to ${last.toFixed(1)}`,
    `${' '.repeat(at)}↑ now ${phi.toFixed(1)}`,
  ];
}

interface ProbeRow {
  readonly by: string;
  readonly result: ProbeResult;
  readonly ageMs: number;
  readonly mainLagMs: number;
  /** Number of consecutive probes with this result. */
  readonly count: number;
}

/** Each prober's latest result, and how often it repeated. `probes` is sorted newest first. */
function probeRowsOf(probes: Evidence['probes']): ProbeRow[] {
  return [...Map.groupBy(probes, ({ by }) => by).values()].flatMap((own) => {
    const [newest] = own;
    if (newest === undefined) return [];
    const other = own.findIndex(({ result }) => result !== newest.result);
    return [{ ...newest, count: other === -1 ? own.length : other }];
  });
}

function probeLines(probes: Evidence['probes']): string[] {
  const probeRows = probeRowsOf(probes);
  const nameWidth = Math.max(...probeRows.map(({ by }) => by.length));
  const resultWidth = Math.max(...probeRows.map(({ result }) => result.length));
  return probeRows.map(({ by, result, ageMs, mainLagMs, count }) => {
    const often = count > 1 ? `, ${count} times in a row` : '';
    return `${padRight(by, nameWidth)}  ${padRight(result, resultWidth)}  ${formatDuration(ageMs)} ago${often}${mainLagMs > 0 ? `, event loop blocked for ${formatDuration(mainLagMs)}` : ''}`;
  });
}

/** The evidence at the last verdict. Status and reason are omitted if the `agreed` line already shows them. */
function verdictFact(
  { status, atUnixMs, index, reason, reasonFacts, observers, evidence }: NonNullable<Why['lastVerdict']>,
  isAgreed: boolean,
  nowUnixMs: number,
): Fact {
  const seenBy = observers.length === 0 ? '' : `, seen by ${observers.join(', ')}`;
  const probes = probeRowsOf(evidence.probes)
    .map(({ by, result }) => `${by} ${result}`)
    .join(', ');
  return [
    isAgreed ? 'verdict' : 'before',
    ...(isAgreed
      ? []
      : [
          `${status} at ${formatClock(atUnixMs)}, ${formatDuration(nowUnixMs - atUnixMs)} ago (index ${index}): ${formatReason(reasonOf({ reason, reasonFacts }))}`,
        ]),
    `${evidence.class} after ${formatDuration(evidence.silenceMs)} without a heartbeat, phi ${evidence.phi.toFixed(1)}${seenBy}`,
    ...(probes === '' ? [] : [`probes then: ${probes}`]),
  ];
}

function laidOut([label, ...texts]: Fact, { colours, columns }: ExplainOptions): string[] {
  const width = columns === null ? null : columns - INDENT - LABEL_WIDTH;
  // Bars and tables keep their blanks; sentences are broken where they do not fit.
  const lines = texts.flatMap((text) => (width === null || text.length <= width ? [text] : wrap(text, width)));
  return lines.map((line, at) =>
    `${' '.repeat(INDENT)}${colours.dim(padRight(at === 0 ? label : '', LABEL_WIDTH))}${line}`.trimEnd(),
  );
}

/** Each command gets a line of its own and is never wrapped, so that it can be copied. */
function adviceLines(advice: readonly string[], options: ExplainOptions): string[] {
  return advice.flatMap(splitAdvice).flatMap((part, at) => {
    const label = at === 0 ? 'to do' : '';
    return 'command' in part
      ? laidOut([label, `  ${part.command}`], { ...options, columns: null })
      : laidOut([label, part.text], options);
  });
}

function indented(text: string, columns: number | null): string[] {
  const lines = columns === null ? [text] : wrap(text, columns - INDENT);
  return lines.map((line) => `${' '.repeat(INDENT)}${line}`);
}
