/** The text for every marker: the table of each part, and the passages that draw on several reports. */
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

function summary(all: Measurements): string {
  const down = (title: string): string => seconds(typical(rowOf(all.detection.report, title, 'to DOWN')));
  const serf = rowOf(all.detection.report, '', 'to member-failed', 'serf');
  const rate = (name: string): string => rounded(typical(proxyRate(all.proxy.report, name)));
  return table(
    [`medians, release ${releaseOf(all)}`, 'Muster', 'in the same run'],
    [
      ['`kill -9` to DOWN', down('kill -9, host up'), `${peerName(serf)}: ${seconds(typical(serf))}`],
      ['lost host to DOWN', down('host gone, 1 s beats'), '–'],
      [
        'proxied requests per CPU second',
        rate('our gateway'),
        `http-proxy-3: ${rate('http-proxy-3')}; nginx: ${rate('nginx')}`,
      ],
    ],
  );
}

/** Quotes the load to which the agent adds the largest share, and a small request. */
function agentCost({ agent: { report } }: Measurements): string {
  const shareOf = (load: string): number => readFigure(report, load, SHARE, 'Muster');
  const worst = USUAL_LOADS.reduce((a, b) => (shareOf(b) > shareOf(a) ? b : a));
  const [small] = USUAL_LOADS;
  // A share within the difference of two bare processes is noise, and may even be negative.
  const noise = Math.abs(readFigure(report, worst, SHARE, 'bare again'));
  const ofPeer =
    readFigure(report, worst, SHARE, 'Sentry') > noise ? agentShare(report, worst, 'Sentry') : 'too little to measure';
  return (
    `${agentShare(report, worst, 'Muster')} more CPU for ${worst}, the worst of five loads ` +
    `(Sentry without tracing: ${ofPeer}). ` +
    `For ${small}, it costs ${agentShare(report, small, 'Muster')} (${agentShare(report, small, 'Sentry')}), ` +
    `and ${whole(readFigure(report, small, MEMORY, 'Muster'))} MiB`
  );
}

function size({ scale: { report } }: Measurements): string {
  const members = whole(membersOf(rowOf(report, '', 'gateway, memory')));
  const { core, memory } = scaleCost(report, 'busiest coordinator');
  return `With ${members} simulated members, the busiest coordinator takes ${core} of a core and ${memory}`;
}

const COMBINED = { conditions, summary, 'agent-cost': agentCost, size };

export const PASSAGE_NAMES: readonly string[] = [...PART_NAMES, ...Object.keys(COMBINED)];

export const passagesOf = (all: Measurements): Record<string, string> =>
  Object.fromEntries([
    ...PART_NAMES.map((name) => [name, TABLES[name](all[name].report)] as const),
    ...Object.entries(COMBINED).map(([name, write]) => [name, write(all)] as const),
  ]);
