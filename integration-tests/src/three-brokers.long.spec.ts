/**
 * Logs and heartbeats on three real brokers, while each is killed, frozen, cut off and restarted: `bench -- brokers`.
 *
 * @alone On a busy machine a broker does not start in time.
 */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ROOT } from '@muster/test-cluster';

const WITHIN_MS = 20 * 60_000;

test(
  'whichever broker is lost, every record is stored once and in order, and nobody is suspected',
  async () => {
    const program = [join(ROOT, 'benchmarks', 'dist', 'main.js'), 'brokers', '--json'];
    const { stdout, stderr } = await promisify(execFile)(process.execPath, program, { timeout: WITHIN_MS });
    console.log(stderr);
    const { results } = JSON.parse(stdout) as { results: { case: string; metric: string; value?: number }[] };
    const all = Object.fromEntries(results.filter((row) => row.case === 'all').map((row) => [row.metric, row.value]));
    expect(new Set(results.map((row) => row.case))).toEqual(
      new Set(['killed', 'frozen', 'cut off', 'restarted', 'all']),
    );
    expect(all['records acknowledged']).toBeGreaterThan(1000);
    expect(all['leaders moved back']).toBeGreaterThan(12);
    expect(all).toMatchObject({
      'records stored': all['records acknowledged'],
      'records out of order': 0,
      'false verdicts': 0,
      'failed posts while leaders move back': 0,
    });
  },
  WITHIN_MS + 60_000,
);
