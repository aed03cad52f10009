import { World } from '../testing/world.js';
import type { Job } from '../src/input/facts.js';

const FAILING: Job = {
  service: 'billing',
  name: 'invoices',
  failure: { nodeId: 'billing-1', count: 3, error: 'disk full' },
  isWell: false,
  holder: 'billing-1',
  hasFitCandidate: false,
};

let world: World;
beforeEach(() => (world = new World()));

function see(jobs: Job[], seconds: number): void {
  world.facts = { ...world.facts, jobs };
  world.run(seconds);
}

test.each<[Partial<Job>, string, string]>([
  [{}, 'critical', 'No other member can take it over.'],
  [{ hasFitCandidate: true }, 'warning', 'Another member will take it over.'],
  [{ hasFitCandidate: true, holder: 'b' }, 'warning', 'b has the lease now, and no run has succeeded there yet.'],
])('a job that keeps failing is a problem with its error: %j', (more, severity, outlook) => {
  see([{ ...FAILING, ...more }], 10);
  expect(world.open).toMatchObject([
    {
      key: 'job/billing/invoices',
      severity,
      title: "billing: the job 'invoices' keeps failing",
      reason: `3 runs in a row have failed on billing-1, with "disk full". ${outlook}`,
      nodeIds: ['billing-1'],
    },
  ]);
});

test('the first failure of a rare job promises no take-over', () => {
  const failure = { nodeId: 'billing-1', count: 1, error: 'disk full' };
  see([{ ...FAILING, failure, hasFitCandidate: true, isHolderStaying: true }], 10);
  expect(world.open).toMatchObject([
    {
      title: "billing: the job 'invoices' has failed",
      reason: 'A run has failed on billing-1, with "disk full". The next run will be there too.',
    },
  ]);
});

test.each<[string, Job[]]>([
  ['a run succeeds', [{ ...FAILING, failure: null, isWell: true }]],
  ['no instance has the job', []],
])('the problem of a job outlasts an election, and closes when %s', (_, jobs) => {
  see([FAILING], 10);
  world.elect();
  see([], 20);
  see([{ ...FAILING, failure: null }], 100);
  expect(world.sent).toEqual(['opened job/billing/invoices']);
  see(jobs, 60);
  expect(world.sent).toEqual(['opened job/billing/invoices', 'closed job/billing/invoices']);
});

test('the problem of a script outlasts an election without a further run, and closes when one succeeds', () => {
  const failure = { nodeId: 'host-1', count: 3, error: 'backup.sh ended with exit code 1' };
  const script = { service: 'scripts', name: 'backup', failure, isWell: false };
  world.facts = { ...world.facts, scripts: [script] };
  world.run(10);
  world.elect();
  world.facts = { ...world.facts, scripts: [] };
  world.run(300);
  expect(world.open).toMatchObject([
    { reason: '3 runs in a row have failed, the last one on host-1, with "backup.sh ended with exit code 1".' },
  ]);
  world.facts = { ...world.facts, scripts: [{ ...script, failure: null, isWell: true }] };
  world.run(60);
  expect(world.sent).toEqual(['opened script/scripts/backup', 'closed script/scripts/backup']);
});
