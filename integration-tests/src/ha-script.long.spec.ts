/**
 * The script that harms the coordinators of a whole cluster, as operators run it. What it holds them to is tried on
 * coordinators alone in coordinators.long.spec.ts.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { StartedCluster } from '../testing/started-cluster.js';

const cluster = new StartedCluster();

test('E9: test-ha-cluster.sh harms the coordinators, every promise is kept, and the report says how', () => {
  const report = join(cluster.cwd, 'report.md');
  const { code, out } = cluster.script('test-ha-cluster.sh', '--report', report);
  expect({ code, out }).toEqual({ code: 0, out: expect.stringContaining('All checks passed.') });
  expect(readFileSync(report, 'utf8')).toMatch(
    /\*\*All checks passed\.\*\*[^]*\| leader killed: longest time without an acknowledged change \| \d/,
  );
}, 300_000);
