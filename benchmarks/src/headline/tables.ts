/** The Markdown that each part's report becomes in benchmarks/README.md. */
import type { BenchReport, BenchResult } from '../report.js';
import {
  ADDED,
  BARE_CPU,
  GRAPHQL_LOAD,
  IDLE,
  MEMORY,
  readFigure,
  SHARE,
  START,
  USUAL_LOADS,
  type VariantName,
} from '../wide/agent-figures.js';
import {
  conditionOf,
  longest,
  medianAndLongest,
  peerName,
  percent,
  range,
  rounded,
  rowOf,
  seconds,
  table,
  typical,
  whole,
} from './figures.js';
import type { PartName } from './parts.js';

/** The labels of the cases of `detection`, by their titles in its report. */
const FATAL_HARMS = {
  'kill -9, host up': '`kill -9`',
  'kill -9, address gone': 'container killed, address gone',
  'host gone, 1 s beats': 'host gone, heartbeat every second',
  'host gone, 250 ms beats': 'host gone, heartbeat every 250 ms',
};
const PASSING_HARMS = {
  'SIGSTOP for 10 s': 'SIGSTOP for 10 s',
  'main loop frozen for 3 s': 'main loop blocked for 3 s',
};

function detection(report: BenchReport): string {
  const noTraffic = (title: string, trials: number): string => {
    const row = report.results.find((found) => found.case === title && found.metric === 'to no traffic');
    if (row === undefined) return 'never';
    return medianAndLongest(row) + (row.n < trials ? ` (in ${row.n})` : '');
  };
  const fatal = Object.entries(FATAL_HARMS).map(([title, label]) => {
    const down = rowOf(report, title, 'to DOWN');
    return [label, down.n, noTraffic(title, down.n), medianAndLongest(down)];
  });
  const passing = Object.entries(PASSING_HARMS).map(([title, label]) => {
    const wrong = rowOf(report, title, 'wrong DOWN');
    return [
      label,
      wrong.n,
      noTraffic(title, wrong.n),
      typical(wrong) === 0 ? 'never' : `**wrongly in ${typical(wrong)}**`,
    ];
  });
  const serf = rowOf(report, '', 'to member-failed', 'serf');
  const wrong = (status: string): number => typical(rowOf(report, 'all others', `wrong ${status}`));
  return `${table(
    ['what happened', 'n', 'no traffic: median, longest', 'DOWN'],
    [...fatal, ...passing, [`${peerName(serf)} (\`lan\`), \`kill -9\``, serf.n, '–', medianAndLongest(serf)]],
  )}\n\nHealthy members got ${wrong('SUSPECT')} SUSPECT and ${wrong('DOWN')} DOWN verdicts.`;
}

function leases(report: BenchReport): string {
  const [killed, kept] = ['kill -9 to a new holder', 'kept through a stop of 10 s'];
  for (const peer of ['Consul', 'etcd', 'redlock']) rowOf(report, '', killed, peer);
  const label = (row: BenchResult): string =>
    row.peer === undefined ? row.case : row.case.replace(/^\w+/, peerName(row));
  const rows = report.results
    .filter(({ metric }) => metric === killed)
    .map((row) => {
      const survivors = rowOf(report, row.case, kept);
      return [label(row), medianAndLongest(row), `${typical(survivors)} of ${survivors.n}`];
    });
  const { n } = rowOf(report, 'Muster', killed);
  return table(['system', `\`kill -9\` to a new holder: median, longest of ${n}`, kept], rows);
}

function programs(report: BenchReport): string {
  const out = (about: string, peer?: string): BenchResult => rowOf(report, about, 'kill -9 to out', peer);
  const [wrapped, checked, checkedByPeer] = [out('wrapped'), out('checked'), out('checked', 'Consul')];
  const ofPeer = rowOf(report, '', 'CPU above idle', 'Consul');
  const ours = report.results.filter(({ metric, peer }) => metric === ofPeer.metric && peer === undefined);
  const share = (cores: number): string => percent(100 * cores);
  return table(
    ['what', 'Muster', peerName(ofPeer)],
    [
      [`\`kill -9\` to out, under \`muster run\`: median, longest of ${wrapped.n}`, medianAndLongest(wrapped), '–'],
      ['the same, checked every second', medianAndLongest(checked), medianAndLongest(checkedByPeer)],
      [
        `share of a core to check ${whole(membersOf(ofPeer))} members every 5 s`,
        `${range(ours.map(typical), share)} at each coordinator`,
        share(typical(ofPeer)),
      ],
    ],
  );
}

export const membersOf = (row: BenchResult): number => Number(/(\d+) members/.exec(row.case)?.[1]);

function overload(report: BenchReport): string {
  const [ours, theirs] = [rowOf(report, '', 'kill -9 to out'), rowOf(report, '', 'kill -9 to out', 'Consul')];
  const [wrong, failed] = [rowOf(report, '', 'false DOWN'), rowOf(report, '', 'failed requests')];
  return (
    `While ${ours.case}, a killed member is out after ${seconds(typical(ours))} (median of ${ours.n}; longest ${seconds(longest(ours))}). ` +
    `${peerName(theirs)}, throttled alike, takes ${seconds(typical(theirs))} (longest ${seconds(longest(theirs))}). ` +
    `Muster gave ${typical(wrong)} false DOWN verdicts, and ${typical(failed)} of ${whole(failed.n)} requests failed.`
  );
}

function spans(report: BenchReport): string {
  const loads = {
    'without --spans': 'no `--spans`',
    '1000 spans/s by HTTP': '1,000 spans a second',
    '10000 spans/s by HTTP': '10,000',
  };
  const cells = Object.keys(loads).map((about) => {
    const value = (metric: string): number => typical(rowOf(report, about, metric));
    const mebibytes = Math.max(value('highest RSS, first half'), value('highest RSS, second half'));
    const refused = about.startsWith('without') ? 0 : value('refused');
    return `${percent(value('CPU'))}, ${whole(mebibytes)} MiB${refused > 0 ? `; ${whole(refused)} spans refused` : ''}`;
  });
  return table(['`muster run`, one run', ...Object.values(loads)], [['share of a core, resident memory', ...cells]]);
}

export const proxyRate = (report: BenchReport, name: string): BenchResult =>
  rowOf(report, name, 'requests per CPU second');

function proxy(report: BenchReport): string {
  const ours = proxyRate(report, 'our gateway');
  const peers = ['http-proxy-3', 'HAProxy', 'nginx'].map((name) => proxyRate(report, name));
  return table(
    ['proxy', 'gateway', ...peers.map((row) => row.case)],
    [[`requests per CPU second, median of ${ours.n}`, ...[ours, ...peers].map((row) => rounded(typical(row)))]],
  );
}

export const agentShare = (report: BenchReport, load: string, variant: VariantName): string =>
  percent(readFigure(report, load, SHARE, variant));

function agent(report: BenchReport): string {
  const variants = ['bare again', 'Muster', 'Sentry', 'dd-trace'] as const;
  const cells = (load: string, metric: string, format: (figure: number) => string): string[] =>
    variants.map((variant) => format(readFigure(report, load, metric, variant)));
  const bareMicros = (load: string): number => readFigure(report, load, BARE_CPU, 'bare');
  const peers = ['Sentry', 'dd-trace'].map((name) => `${name} ${conditionOf(report, name)}`);
  const cpu = table(
    ['added CPU', 'to', 'bare again', 'Muster', ...peers],
    [
      ...[...USUAL_LOADS, GRAPHQL_LOAD].map((load) => [
        load,
        `${rounded(bareMicros(load))} µs`,
        ...cells(load, SHARE, percent),
      ]),
      [START, `${rounded(bareMicros(START) / 1000)} ms`, ...cells(START, SHARE, percent)],
      [IDLE, '–', ...cells(IDLE, ADDED, (micros) => `${rounded(Math.round(micros / 100) / 10)} ms`)],
    ],
  );
  const [, ours, sentry, ddTrace] = cells(USUAL_LOADS[0], MEMORY, whole);
  return `${cpu}\n\nMuster adds ${ours} MiB, Sentry ${sentry}, and dd-trace ${ddTrace}.`;
}

export function scaleCost(report: BenchReport, process: string): { readonly core: string; readonly memory: string } {
  const value = (metric: string): number => typical(rowOf(report, '', `${process}, ${metric}`));
  return { core: percent(value('of one core')), memory: `${whole(value('memory'))} MiB` };
}

function scale(report: BenchReport): string {
  const cost = (process: string): string => Object.values(scaleCost(report, process)).join(', ');
  const status = (metric: string): BenchResult => rowOf(report, '', `status at the gateway, ${metric}`);
  const [polled, unread] = [status('read after a pulse'), status('when nobody has read it lately')];
  const failover = rowOf(report, '', 'leader killed, next order');
  const unhealthy = rowOf(report, '', 'members not HEALTHY 3 s later');
  return table(
    [`${whole(membersOf(failover))} simulated members`, 'result'],
    [
      ['busiest coordinator: share of a core, memory', cost('busiest coordinator')],
      ['gateway', cost('gateway')],
      [`\`/cluster/status\`, read every second: median of ${polled.n}`, `${whole(typical(polled))} ms`],
      ['the same, unread for 20 s', `${whole(typical(unread))} ms`],
      [`leader killed, until the next action: median, longest of ${failover.n}`, medianAndLongest(failover)],
      ['members not HEALTHY 3 s later, in all', whole(typical(unhealthy))],
    ],
  );
}

function corpus(report: BenchReport): string {
  const row = (metric: string): BenchResult => rowOf(report, 'all pairs', metric);
  const count = (metric: string): number => typical(row(metric));
  const verdicts = ['symptom only', 'wrong', 'silent'].map((verdict) => count(`cause: ${verdict}`));
  const alarms = row('harmless: false alarm');
  return `${table(
    ['faults', 'enough', 'right cause, but not enough', 'symptom only', 'wrong', 'silent'],
    [[row('enough').n, count('enough'), count('cause: right') - count('enough'), ...verdicts]],
  )}\n\n${[
    `A cause was named after ${seconds(count('until a right cause'))} in the median.`,
    `The severity was right for ${count('severity: right')} faults, and too low for ${count('severity: too low')}.`,
    `Of ${alarms.n} harmless events, ${typical(alarms)} brought a message.`,
    `Of all faults and events, ${count('severity: too high')} were rated too high, and another ${count('severity: page without harm')} paged without harm.`,
  ].join(' ')}`;
}

export const TABLES: Readonly<Record<PartName, (report: BenchReport) => string>> = {
  detection,
  leases,
  programs,
  overload,
  spans,
  proxy,
  agent,
  scale,
  corpus,
};
