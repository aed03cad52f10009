import { dependenciesOf } from '@muster/report-texts';
import { AnsweringWorld, type Rates } from '../testing/answering-world.js';

const PROVIDER = 'https://pay.example:443';
const customers = (deadCount: number): Record<string, Rates> =>
  Object.fromEntries(
    Array.from({ length: 20 }, (_, at) => [`https://c${at}.example:443`, { [at < deadCount ? 500 : 200]: 0.3 }]),
  );

function hooks(): AnsweringWorld {
  const world = new AnsweringWorld({ hooks: { 'POST /a': { 200: 6 }, ...customers(4), [PROVIDER]: { 200: 3 } } });
  world.run(200, 5);
  return world;
}

test("customers' dead hosts send nothing, also when one more dies, and are marked for the page", () => {
  const world = hooks();
  world.change('hooks', customers(5));
  world.run(300, 5);
  expect(world.sent).toEqual([]);
  const [members, reports] = [[...world.members.values()], world.reports.view(world.nowUnixMs)];
  const { dependencies } = dependenciesOf({ members, reports, open: new Set() });
  expect(dependencies.filter(({ externalOf }) => externalOf !== 'hooks')).toMatchObject([
    { key: 'dependency/pay.example:443' },
  ]);
});

test('a jump in the failing share of external hosts is one warning, which names no customer', () => {
  const world = hooks();
  world.change('hooks', customers(20));
  world.run(150, 5);
  expect(world.open).toMatchObject([
    { severity: 'warning', title: 'hooks: many more calls to external hosts are failing' },
  ]);
  expect(JSON.stringify(world.open)).not.toContain('.example');
  world.change('hooks', customers(4));
  world.run(150, 5);
  expect(world.sent).toEqual(['opened service/hooks', 'closed service/hooks']);
});

test('work that fails on external hosts causes one page', () => {
  const world = hooks();
  world.change('hooks', { ...customers(20), 'POST /a': { 500: 6, failure: { via: 'https://c9.example:443' } } });
  world.run(15);
  expect(world.open).toMatchObject([{ severity: 'critical', key: 'service/hooks', cause: { kind: 'external' } }]);
});

test('a payment provider among many external hosts stays a dependency', () => {
  const world = hooks();
  world.change('hooks', { [PROVIDER]: { 500: 3 } });
  world.run(20);
  expect(world.sent).toEqual(['opened dependency/pay.example:443']);
});
