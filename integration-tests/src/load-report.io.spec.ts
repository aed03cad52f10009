/** The verdict of load-test.sh, from given measurements. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const REPORT = fileURLToPath(new URL('../lib/load-report.mjs', import.meta.url));
const LIMIT = 'The machine was the limit: its cores were 100 % busy, and the members got 0.30 cores.';

const requests = (failed: number): object => ({ sent: 100, ok: 100 - failed, failed, p50Ms: 1, p99Ms: 2, maxMs: 3 });
const cpu = (...busy: number[]): object[] => busy.map((hostBusy, second) => ({ second, hostBusy, memberCores: 0.3 }));
const WELL = {
  seconds: 2,
  post: requests(0),
  get: requests(0),
  badSeconds: [],
  failures: {},
  accepted: 100,
  stored: 100,
  statusLooks: 2,
  statusFailures: 0,
  scores: {},
  cpu: cpu(1, 1),
};
const REFUSED = { get: requests(50), badSeconds: [1] };

test.each<[string, object, object, number, boolean]>([
  ['all is well on a busy machine', {}, {}, 0, false],
  ['queries fail while the machine is busy', { ...REFUSED, cpu: cpu(0.2, 1) }, {}, 1, true],
  ['queries fail while it has CPU to spare', { ...REFUSED, cpu: cpu(1, 0.6) }, {}, 1, false],
  ['queries fail, and no member has reported', { ...REFUSED, cpu: [] }, {}, 1, false],
  ['a record is lost on a busy machine', { ...REFUSED, stored: 99 }, {}, 1, false],
  ['the killed member is not seen DOWN on a busy machine', {}, { detection: { seen: [] } }, 1, true],
  ['it does not start again on a busy machine', {}, { stopped: 'producer-2' }, 1, true],
])('the machine is blamed only for what it explains: %s', (_, load, kill, code, isLimit) => {
  const input = JSON.stringify({
    load: { ...WELL, ...load },
    detection: null,
    downMsMax: 15_000,
    availabilityMin: 99,
    ...kill,
  });
  const { status, stdout, stderr } = spawnSync(process.execPath, [REPORT], { input, encoding: 'utf8' });
  expect(stdout).toContain('health scores');
  expect([status, stderr.includes(LIMIT)]).toEqual([code, isLimit]);
});

test('the table says only what was seen, and leaves out members that had left before the load', () => {
  const scores = {
    'producer-old': { min: 0, mean: 0, statuses: ['LEFT'] },
    'producer-new': { min: 0, mean: 70, statuses: ['HEALTHY', 'DOWN'] },
  };
  const input = JSON.stringify({
    load: { ...WELL, scores, badSeconds: Array.from({ length: 23 }, (_, second) => second) },
    detection: { seen: [{ status: 'DOWN', atMs: 3440 }] },
    downMsMax: 15_000,
    availabilityMin: 99,
  });
  const { stdout } = spawnSync(process.execPath, [REPORT], { input, encoding: 'utf8' });
  expect(stdout).toMatch(/SUSPECT after the kill +not seen[^]*DOWN after the kill +3440 ms[^]*producer-new/);
  expect(stdout).toContain('18, 19 and 3 more');
  expect(stdout).not.toContain('producer-old');
});
