import { MADE_UP } from '../../testing/made-up-measurements.js';
import type { BenchResult } from '../report.js';
import { percent, rounded, seconds, whole } from './figures.js';
import type { PartName } from './parts.js';
import { passagesOf } from './passages.js';
import { TABLES } from './tables.js';

const tableWith = (name: PartName, change: (results: readonly BenchResult[]) => BenchResult[]): string =>
  TABLES[name]({ ...MADE_UP[name].report, results: change(MADE_UP[name].report.results) });

describe('the passages of the headline run', () => {
  it.each([
    ['detection', '| `kill -9` | 9 | 0.05 s, 0.10 s | 0.25 s, 0.50 s |'],
    ['detection', '| SIGSTOP for 10 s | 9 | 1.5 s, 3.0 s (in 7) | **wrongly in 2** |'],
    ['detection', '| main loop blocked for 3 s | 9 | never | never |'],
    ['detection', '| serf 0.8.2 (`lan`), `kill -9` | 9 | – | 7.0 s, 14 s |'],
    ['detection', '3 SUSPECT and 0 DOWN'],
    ['leases', '| Consul 1.7.3, TTL 15 s | 11 s, 21 s | 8 of 9 |'],
    ['programs', '| 0.40 s, 0.80 s | 0.30 s, 0.60 s |'],
    ['programs', '1,000 members every 5 s | 10% to 20% at each coordinator | 30% |'],
    ['overload', 'Consul 1.7.3, throttled alike, takes 0.60 s (longest 1.2 s).'],
    ['overload', '1 of 400 requests failed'],
    ['spans', '| 0.4%, 100 MiB | 10%, 101 MiB | 20%, 103 MiB; 512 spans refused |'],
    ['proxy', 'median of 9 | 4,300 | 8,600 | 13,000 | 17,000 |'],
    ['agent', '| ten queries | 200 µs | 1% | 21% | 41% | 61% |'],
    ['agent', 'Muster adds 30 MiB, Sentry 60, and dd-trace 90.'],
    ['scale', 'median, longest of 9 | 1.2 s, 2.4 s |'],
    ['corpus', '| 100 | 80 | 5 | 9 | 4 | 2 |'],
    ['time-to-detect', '| Its process is killed. | 0.05 s | 0.25 s |'],
    ['time-to-detect', 'medians of 9 trials with release 9.0.0. In the same run, serf 0.8.2 took 7.0 s'],
    [
      'replay',
      '100 recorded failures with release 9.0.0, the first message named the cause well enough to act on for 80.',
    ],
    ['replay', 'rightly paged for 70 of the failures, after 8.0 s in the median. It rated 5 others too low'],
    [
      'agent-cost',
      'release 9.0.0, a service uses 30 MiB more memory, and a request that makes one query takes 20% more',
    ],
    ['agent-cost', 'Sentry without tracing adds 40% to that request.'],
    ['agent-cost', 'is a Kafka record, where it adds 43% and Sentry adds 83%'],
    ['gateway-cost', 'forwards 4,300 requests for each second of CPU time'],
    ['gateway-cost', 'forwards 8,600, HAProxy 13,000 and nginx 17,000'],
    ['size', '10,000 simulated members, the busiest coordinator of release 9.0.0 takes 50% of a core and 500 MiB'],
    ['conditions', 'Release 9.0.0 (commit abcdef12), on 2 cores of Intel Xeon, with Node 24.1.0.'],
    ['conditions', 'load average was 0.2 to 3.5'],
    ['conditions', 'The Consul beside Muster is 1.7.3, of 2020.'],
  ])('%s says "%s"', (name, text) => {
    expect(passagesOf(MADE_UP)[name]).toContain(text);
  });

  it('names both commits if a part was repeated on another', () => {
    const all = { ...MADE_UP, proxy: { ...MADE_UP.proxy, commit: '12345678' } };
    expect(passagesOf(all)['conditions']).toContain('commit abcdef12 and 12345678');
  });

  it("quotes no peer's cost that is within the noise of two bare processes", () => {
    const { report } = MADE_UP.agent;
    const results = report.results.map((row) => (row.peer === 'Sentry' ? { ...row, value: -0.5, p50: -0.5 } : row));
    const all = { ...MADE_UP, agent: { ...MADE_UP.agent, report: { ...report, results } } };
    expect(passagesOf(all)['agent-cost']).toContain('Sentry adds too little to measure');
  });

  it('names the small request once if it is also the worst case', () => {
    const { report } = MADE_UP.agent;
    const results = report.results.map((row) => (row.case === 'one query' ? { ...row, value: 99, p50: 99 } : row));
    const all = { ...MADE_UP, agent: { ...MADE_UP.agent, report: { ...report, results } } };
    expect(passagesOf(all)['agent-cost']).toMatch(
      /99% more CPU time.* That is the agent's worst case among five kinds of work$/,
    );
  });

  it.each(['detection', 'leases', 'programs', 'overload', 'agent'] as const)('refuses %s without its peers', (name) => {
    expect(() => tableWith(name, (rows) => rows.filter(({ peer }) => peer === undefined))).toThrow(/lacks/);
  });

  it('refuses a time that never ended', () => {
    expect(() => tableWith('overload', (rows) => rows.map((row) => ({ ...row, max: Infinity })))).toThrow(
      /not a number/,
    );
  });

  it('rounds for people, and never shows a negative zero', () => {
    expect([0.004, 0.061, 2.96, 41.4].map(seconds)).toEqual(['0.004 s', '0.06 s', '3.0 s', '41 s']);
    expect([-0.01, -1.26, 16.6, 123.4].map(percent)).toEqual(['0%', '-1.3%', '17%', '123%']);
    expect([whole(-0.2), whole(1069.4), rounded(24_949)]).toEqual(['0', '1,069', '25,000']);
  });
});
