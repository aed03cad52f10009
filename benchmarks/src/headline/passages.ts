/** The text for every marker: the table of each part, and the passages that say the main figures in plain words. */
import { MEMORY, readFigure, SHARE, USUAL_LOADS } from '../wide/agent-figures.js';
import { peerName, range, rounded, rowOf, seconds, table, typical, whole } from './figures.js';
import { type Measurement, type Measurements, PART_NAMES } from './parts.js';
import { agentShare, membersOf, proxyRate, scaleCost, TABLES } from './tables.js';

/** Lists each different value once, because repeated parts may have run on another commit or machine. */
const distinct = (all: Measurements, read: (measurement: Measurement) => unknown): string =>
  [...new Set(Object.values(all).map(read))].join(' and ');

/** Turns `2 x Intel(R) Xeon(R) CPU @ 2.00GHz` into `2 cores of Intel Xeon CPU @ 2.00GHz`. */
const coresOf = ({ machine }: Measurement): string =>
  String(machine['cpu'])
    .replace(' x ', ' cores of ')
    .replaceAll(/\((R|TM)\)| \d+-Core| Processor/g, '');

const releaseOf = (all: Measurements): string => distinct(all, ({ release }) => release);

function conditions(all: Measurements): string {
  const loads = Object.values(all).map(({ machine }) => Number(machine['load before']));
  const consul = peerName(rowOf(all.programs.report, '', 'kill -9 to out', 'Consul')).replace('Consul ', '');
  return [
    `Release ${releaseOf(all)} (commit ${distinct(all, ({ commit }) => commit)}), on ${distinct(all, coresOf)},`,
    `with Node ${distinct(all, ({ machine }) => String(machine['node']).replace(/^v/, ''))}.`,
    `The load average was ${range(loads, (load) => load.toFixed(1))} when a part began, which includes the part before.`,
    `The Consul beside Muster is ${consul}${consul === '1.7.3' ? ', of 2020' : ''}.`,
  ].join(' ');
}

function timeToDetect({ detection: { release, report } }: Measurements): string {
  const timesOf = (title: string): string[] =>
    ['to no traffic', 'to DOWN'].map((metric) => seconds(typical(rowOf(report, title, metric))));
  const serf = rowOf(report, '', 'to member-failed', 'serf');
  const times = table(
    ['what happens to an instance', 'it gets no more requests after', 'it is declared DOWN after'],
    [
      ['Its process is killed.', ...timesOf('kill -9, host up')],
      ['Its container is killed, and its address is gone.', ...timesOf('kill -9, address gone')],
      ['Its host is lost.', ...timesOf('host gone, 1 s beats')],
    ],
  );
  return (
    `${times}\n\nThese are medians of ${serf.n} trials with release ${release}. ` +
    `In the same run, ${peerName(serf)} took ${seconds(typical(serf))} to declare a killed process dead.`
  );
}

function replay({ corpus: { release, report } }: Measurements): string {
  const [enough, pages] = [
    rowOf(report, 'all pairs', 'enough'),
    rowOf(report, 'all pairs', 'until a page that is due'),
  ];
  return (
    `In a replay of ${enough.n} recorded failures with release ${release}, ` +
    `the first message named the cause well enough to act on for ${typical(enough)}. ` +
    `Muster rightly paged for ${pages.n} of the failures, after ${seconds(typical(pages))} in the median. ` +
    `It rated ${typical(rowOf(report, 'all pairs', 'severity: too low'))} others too low`
  );
}

/** Quotes a small request, and the load to which the agent adds the largest share. */
function agentCost({ agent: { release, report } }: Measurements): string {
  const shareOf = (load: string): number => readFigure(report, load, SHARE, 'Muster');
  const worst = USUAL_LOADS.reduce((a, b) => (shareOf(b) > shareOf(a) ? b : a));
  const [small] = USUAL_LOADS;
  // A share within the difference of two bare processes is noise, and may even be negative.
  const ofSentry = (load: string): string =>
    readFigure(report, load, SHARE, 'Sentry') > Math.abs(readFigure(report, load, SHARE, 'bare again'))
      ? agentShare(report, load, 'Sentry')
      : 'too little to measure';
  const mebibytes = whole(readFigure(report, small, MEMORY, 'Muster'));
  const ofSmall =
    `With the agent of release ${release}, a service uses ${mebibytes} MiB more memory, ` +
    `and a request that makes ${small} takes ${agentShare(report, small, 'Muster')} more CPU time. ` +
    `Sentry without tracing adds ${ofSentry(small)} to that request.`;
  if (worst === small) return `${ofSmall} That is the agent's worst case among five kinds of work`;
  return (
    `${ofSmall} The agent's worst case among five kinds of work is ${worst}, ` +
    `where it adds ${agentShare(report, worst, 'Muster')} and Sentry adds ${ofSentry(worst)}`
  );
}

function gatewayCost({ proxy: { release, report } }: Measurements): string {
  const rate = (name: string): string => rounded(typical(proxyRate(report, name)));
  return (
    `The gateway of release ${release} forwards ${rate('our gateway')} requests for each second of CPU time. ` +
    `Node's http-proxy-3 forwards ${rate('http-proxy-3')}, HAProxy ${rate('HAProxy')} and nginx ${rate('nginx')}`
  );
}

function size({ scale: { release, report } }: Measurements): string {
  const members = whole(membersOf(rowOf(report, '', 'gateway, memory')));
  const { core, memory } = scaleCost(report, 'busiest coordinator');
  return `With ${members} simulated members, the busiest coordinator of release ${release} takes ${core} of a core and ${memory} of memory`;
}

const COMBINED = {
  conditions,
  'time-to-detect': timeToDetect,
  replay,
  'agent-cost': agentCost,
  'gateway-cost': gatewayCost,
  size,
};

export const PASSAGE_NAMES: readonly string[] = [...PART_NAMES, ...Object.keys(COMBINED)];

export const passagesOf = (all: Measurements): Record<string, string> =>
  Object.fromEntries([
    ...PART_NAMES.map((name) => [name, TABLES[name](all[name].report)] as const),
    ...Object.entries(COMBINED).map(([name, write]) => [name, write(all)] as const),
  ]);
