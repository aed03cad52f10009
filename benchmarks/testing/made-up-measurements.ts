/** Made-up reports of every part of the headline run, with the rows that its tables read. */
import type { Measurement, Measurements, PartName } from '../src/headline/parts.js';
import type { BenchResult } from '../src/report.js';
import {
  ADDED,
  BARE_CPU,
  GRAPHQL_LOAD,
  IDLE,
  MEMORY,
  NEST_LOADS,
  SHARE,
  START,
  USUAL_LOADS,
} from '../src/wide/agent-figures.js';

const value = (about: string, metric: string, figure: number, more: Partial<BenchResult> = {}): BenchResult => ({
  case: about,
  metric,
  unit: '',
  n: 9,
  value: figure,
  ...more,
});
const sample = (about: string, metric: string, p50: number, more: Partial<BenchResult> = {}): BenchResult => ({
  case: about,
  metric,
  unit: 's',
  n: 9,
  p50,
  max: 2 * p50,
  ...more,
});

const CONSUL = { peer: 'Consul v1.7.3' };
const STARVED = 'the leader runs for 5 ms in 100';

const RESULTS: Record<PartName, BenchResult[]> = {
  detection: [
    ...['kill -9, host up', 'kill -9, address gone', 'host gone, 1 s beats', 'host gone, 250 ms beats'].flatMap(
      (title, at) => [sample(title, 'to no traffic', at + 0.05), sample(title, 'to DOWN', at + 0.25)],
    ),
    sample('SIGSTOP for 10 s', 'to no traffic', 1.5, { n: 7 }),
    value('SIGSTOP for 10 s', 'wrong DOWN', 2),
    value('main loop frozen for 3 s', 'wrong DOWN', 0),
    value('all others', 'wrong DOWN', 0),
    value('all others', 'wrong SUSPECT', 3),
    sample('kill -9, host up, 16 agents', 'to member-failed', 7, { peer: 'serf v0.8.2, lan' }),
  ],
  leases: Object.entries({
    Muster: {},
    'consul, TTL 15 s': CONSUL,
    'etcd, TTL 2 s': { peer: 'etcd 3.4.16' },
    'redlock, TTL 1 s': { peer: 'redlock 4.2.0' },
  }).flatMap(([label, peer], at) => [
    sample(label, 'kill -9 to a new holder', 10 * at + 0.5, peer),
    value(label, 'kept through a stop of 10 s', 9 - at, peer),
  ]),
  programs: [
    sample('wrapped by muster run', 'kill -9 to out', 0.1),
    sample('checked every second', 'kill -9 to out', 0.4),
    sample('checked every second', 'kill -9 to out', 0.3, CONSUL),
    value('coordinator-1, 1000 members', 'CPU above idle', 0.2),
    value('coordinator-2, 1000 members', 'CPU above idle', 0.1),
    value('agent, 1000 members', 'CPU above idle', 0.3, CONSUL),
  ],
  overload: [
    sample(STARVED, 'kill -9 to out', 0.1),
    sample(STARVED, 'kill -9 to out', 0.6, CONSUL),
    value(STARVED, 'false DOWN', 0),
    value(STARVED, 'failed requests', 1, { n: 400 }),
  ],
  spans: ['without --spans', '1000 spans/s by HTTP', '10000 spans/s by HTTP'].flatMap((about, at) => [
    value(about, 'CPU', 10 * at + 0.44),
    value(about, 'highest RSS, first half', 100),
    value(about, 'highest RSS, second half', 99 + 2 * at),
    value(about, 'refused', at === 2 ? 512 : 0),
  ]),
  proxy: ['our gateway', 'http-proxy-3 2.0.1', 'HAProxy 2.6.0', 'nginx 1.22.0'].map((name, at) =>
    sample(name, 'requests per CPU second', 4321 * (at + 1)),
  ),
  agent: [...USUAL_LOADS, GRAPHQL_LOAD, START, IDLE, ...NEST_LOADS].flatMap((load, row) => [
    sample(load, BARE_CPU, 100 * (row + 1), { peer: 'bare' }),
    ...['bare again', 'Muster', 'Sentry', 'dd-trace'].flatMap((peer, at) => [
      sample(load, ADDED, 10 * at * (row + 1), { peer }),
      sample(load, SHARE, (load === 'a Kafka record' ? 40 : 20) * at + row - 0.01, { peer }),
      value(load, MEMORY, 30 * at - 0.2, { peer }),
    ]),
  ]),
  scale: [
    ...['busiest coordinator', 'gateway'].flatMap((name, at) => [
      value('10000 members', `${name}, of one core`, 50 - 30 * at),
      value('10000 members', `${name}, memory`, 500 - 200 * at),
    ]),
    sample('10000 members', 'status at the gateway, read after a pulse', 70, { unit: 'ms' }),
    sample('10000 members', 'status at the gateway, when nobody has read it lately', 800, { unit: 'ms' }),
    sample('10000 members', 'leader killed, next order', 1200, { unit: 'ms' }),
    value('10000 members', 'members not HEALTHY 3 s later', 0),
  ],
  corpus: [
    value('shop', 'cause: wrong', 1),
    sample('all pairs', 'until a page that is due', 8, { n: 70 }),
    ...Object.entries({
      enough: 80,
      'cause: right': 85,
      'cause: symptom only': 9,
      'cause: wrong': 4,
      'cause: silent': 2,
      'harmless: false alarm': 1,
      'until a right cause': 9,
      'severity: right': 90,
      'severity: too low': 5,
      'severity: too high': 3,
      'severity: page without harm': 2,
    }).map(([metric, count]) => value('all pairs', metric, count, { n: 100 })),
  ],
};

export const madeUp = (name: PartName, release = '9.0.0'): Measurement => ({
  release,
  commit: 'abcdef12',
  command: name,
  machine: {
    cpu: '2 x Intel(R) Xeon(R) Processor',
    node: 'v24.1.0',
    'load before': name === 'scale' ? '3.46' : '0.20',
  },
  seconds: 1,
  report: { bench: name, conditions: { Sentry: '11.0.0', 'dd-trace': '5.0.0' }, results: RESULTS[name] },
});

export const MADE_UP = Object.fromEntries(
  Object.keys(RESULTS).map((name) => [name, madeUp(name as PartName)]),
) as Measurements;
