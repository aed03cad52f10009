/** The lines that `muster history` prints. Pure. */
import type {
  Availability,
  Durations,
  MemberChange,
  MemberHistory,
  MembersAt,
  Period,
  ServiceHistory,
  ServicesHistory,
} from '@muster/contracts';
import {
  availabilityFacts,
  availabilitySentence,
  happened,
  membersAtSentence,
  servicesSentence,
  shownCondition,
  formatAvailability,
  formatNumber,
  formatOutage,
  formatTotal,
  stateOf,
  unknownSentence,
} from '@muster/explain';
import { layOutRows, layOutTable, layOutWithin, formatMoment } from './layout.js';
import type { Colours, Terminal } from './terminal.js';

type Screen = Pick<Terminal, 'colours' | 'columns'>;

export const STRIP_STEPS = 30;
const LEGEND = '▄ up  █ some downtime  _ not in service  · unknown';

export function servicesLines(screen: Screen, history: ServicesHistory): string[] {
  const { services } = history;
  const head = heading(screen.colours, servicesSentence(history), history, services);
  // A service stays up when one of its members fails, so the table alone would not show it.
  const failed = services
    .filter(({ memberFailureCount }) => memberFailureCount > 0)
    .map(({ name, memberFailureCount }) => `${formatNumber(memberFailureCount)} in ${name}`);
  if (failed.length > 0) head.push(`Member failures: ${failed.join(', ')}. Add the name of a service to see them.`);
  return services.length === 0
    ? head
    : [...head, ...figuresTable(screen, 'SERVICE', services), '', screen.colours.dim(LEGEND)];
}

export function historyLines(screen: Screen, history: MemberHistory | ServiceHistory): string[] {
  const { colours } = screen;
  const { outages, changes } = history;
  const rest = (shown: readonly unknown[], total: number): string[] =>
    total > shown.length
      ? [colours.dim(`and ${formatNumber(total - shown.length)} more (--last shows up to 1000)`)]
      : [];
  return [
    ...heading(colours, availabilitySentence(history), history, [history]),
    '',
    strip(colours, history.steps),
    colours.dim(LEGEND),
    '',
    ...layOutRows(availabilityFacts(history).map(([label, value]) => [colours.dim(label), value])),
    ...table(
      colours,
      ['OUTAGE', 'LASTED', 'NODE', 'CAUSE'],
      outages.map((one) => [formatMoment(one.fromUnixMs), formatOutage(one), one.cause.nodeId, happened(one.cause)]),
    ),
    ...rest(outages, history.outageCount),
    ...('members' in history
      ? [...figuresTable(screen, 'NODE', history.members), ...rest(history.members, history.memberCount)]
      : []),
    ...table(
      colours,
      ['CHANGE', 'NODE', 'STATE', 'REASON'],
      changes.map((one) => [formatMoment(one.atUnixMs), one.nodeId, stateLabel(colours, one), happened(one)]),
    ),
    ...rest(changes, history.changeCount),
  ];
}

export function membersAtLines({ colours }: Screen, answer: MembersAt): string[] {
  const rows = answer.members.map(({ nodeId, service, change }) =>
    change === null
      ? [nodeId, service, 'unknown']
      : [nodeId, service, stateLabel(colours, change), formatMoment(change.atUnixMs), happened(change)],
  );
  return [
    colours.bold(membersAtSentence(answer)),
    colours.dim(`At ${formatMoment(answer.atUnixMs)}, local time.`),
    ...table(colours, ['NODE', 'SERVICE', 'STATE', 'LAST CHANGE', 'REASON'], rows),
  ];
}

const heading = ({ bold, dim }: Colours, sentence: string, period: Period, all: readonly Availability[]): string[] =>
  [
    bold(sentence),
    dim(`From ${formatMoment(period.fromUnixMs)} to ${formatMoment(period.toUnixMs)}, local time.`),
    unknownSentence(all),
  ].filter((line) => line !== '');

function figuresTable({ colours, columns }: Screen, kind: string, all: readonly Availability[]): string[] {
  const figures = ['AVAILABLE', 'DOWN', 'UNKNOWN', 'FAILURES', 'TIME BETWEEN'].map((title) => ({
    title,
    align: 'right' as const,
  }));
  const rows = all.map((one) => [
    one.name,
    formatAvailability(one),
    formatTotal(one.downMs),
    formatTotal(one.unknownMs),
    formatNumber(one.failureCount),
    formatTotal(one.betweenFailuresMs),
    strip(colours, one.steps),
  ]);
  return titled(
    colours,
    layOutWithin(columns, [{ title: kind }, ...figures, { title: 'PERIOD' }], rows, [
      'TIME BETWEEN',
      'UNKNOWN',
      'PERIOD',
    ]),
  );
}

function table(colours: Colours, titles: readonly string[], rows: readonly string[][]): string[] {
  const columns = titles.map((title) => ({ title }));
  return titled(colours, layOutTable(columns, rows));
}

/** A table without rows is left out. */
const titled = ({ dim }: Colours, [titles = '', ...rows]: readonly string[]): string[] =>
  rows.length === 0 ? [] : ['', dim(titles), ...rows];

function strip({ red, dim }: Colours, steps: readonly Durations[]): string {
  const marks = { up: '▄', down: red('█'), off: dim('_'), unknown: dim('·') };
  return steps.map((step) => marks[shownCondition(step)]).join('');
}

function stateLabel({ red, yellow }: Colours, { to, marks, failing }: MemberChange): string {
  if (failing !== undefined && to !== 'SUSPECT') return (failing.isTotal ? red : yellow)('failing');
  const state = stateOf({ status: to, marks });
  if (state === 'down') return red(state);
  return state === 'suspected' || state === 'degraded' ? yellow(state) : state;
}
