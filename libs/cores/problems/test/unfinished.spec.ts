/** Checks what is told of a wrapped service whose requests end no span, or whose spans are a sample. */
import type { EvidenceKind, RouteReport } from '@muster/contracts';
import { faultFields } from '@muster/explain';
import { NOT_IN_SPANS, blindTo } from '../testing/blindness.js';
import { BUG, DB, fails, failures, REFUSED, works } from '../testing/examples/example.js';
import { World } from '../testing/world.js';

/** Reports the route in every heartbeat for a while, beside totals that grow by these numbers each second. */
function play(
  route: RouteReport,
  perSecond: { count: number; failed: number },
  lacking: readonly EvidenceKind[] = [],
  calls = works(DB),
) {
  const world = new World();
  const blind = blindTo(NOT_IN_SPANS);
  world.alter = (beat) => {
    const { observes, ...rest } = blind(beat);
    return { ...rest, observes: observes?.filter((kind) => lacking.every((other) => other !== kind)) };
  };
  const nodeIds = world.add('orders', 1);
  world.run(20);
  for (let seq = 1; seq <= 40; seq += 1) {
    const totals = { count: Math.round(seq * perSecond.count), failed: Math.round(seq * perSecond.failed) };
    world.report(nodeIds, { seq, results: { ...totals, routes: [route], calls: [calls] } });
    world.run(1);
  }
  return world;
}

const unfinished = (failure: object): RouteReport => ({
  route: 'work without a span',
  n: 20,
  failures: failures(failure),
});

test('requests that hang page, with what the service calls and the way to its stacks', () => {
  const { open } = play(unfinished({ class: 'timeout', code: 'hung' }), { count: 2, failed: 2 });
  expect(open).toMatchObject([
    { severity: 'critical', title: 'orders: requests are hanging', cause: { kind: 'unknown' } },
  ]);
  expect(open[0]?.advice).toMatch(/waits for PostgreSQL at db:5432.*py-spy dump/);
});

test('a check that fails once the queue is full does not replace the hang', () => {
  const world = play(unfinished({ class: 'timeout', code: 'hung' }), { count: 2, failed: 2 });
  const failing = {
    cause: 'check',
    ...faultFields({ kind: 'check', name: 'tcp', detail: 'no connection' }),
    isTotal: true,
    isOut: true,
  };
  world.set(
    'orders-1',
    'DEGRADED',
    { kind: 'text', text: '' },
    { failing: { ...failing, sinceUnixMs: world.nowUnixMs } },
  );
  // No further request gets into the queue.
  const old = { ...unfinished({ class: 'timeout', code: 'hung', failed: 0, streakMs: 60_000, lastMs: 20_000 }), n: 0 };
  world.report('orders-1', { results: { count: 80, failed: 80, routes: [old] } });
  world.run(120);
  expect(world.open).toMatchObject([{ title: expect.stringMatching(/requests are hanging$/) }]);
});

test('a server that has just begun to fail explains the requests that hang', () => {
  const world = play(unfinished({ class: 'timeout', code: 'hung' }), { count: 2, failed: 2 }, [], fails(DB, REFUSED));
  expect(world.open).toMatchObject([{ key: 'dependency/db:5432', severity: 'critical' }]);
});

test('requests that end without a span page with their share of the service', () => {
  const { open } = play(unfinished({ class: 'other', code: 'no-span' }), { count: 5, failed: 2 });
  const impact = '40% of requests to orders are failing.';
  expect(open).toMatchObject([{ severity: 'critical', title: 'orders: requests end without a span', impact }]);
});

test.each<[string, EvidenceKind[]]>([
  ['warning', []],
  ['critical', ['full-counts']],
])('three failures in a row are rated %s if the member lacks %j', (severity, lacking) => {
  const route = { route: 'GET /a', n: 1, failures: failures({ ...BUG, failed: 1, streak: 3, streakMs: 40_000 }) };
  expect(play(route, { count: 0.05, failed: 0.05 }, lacking).open).toMatchObject([{ severity }]);
});
