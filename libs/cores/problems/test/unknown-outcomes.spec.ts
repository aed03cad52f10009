import { listUncountedWork } from '@muster/report-texts';
import { AnsweringWorld, type Rates, UNSEEN } from '../testing/answering-world.js';

const PAY = 'procedure pay';
const describeGap = (world: AnsweringWorld): string | undefined =>
  listUncountedWork([...world.members.values()], world.reports.view(world.nowUnixMs))[0]?.text;

function start(): AnsweringWorld {
  const world = new AnsweringWorld({ shop: { [PAY]: { 200: 5 }, 'GET /': { 200: 5 } } });
  world.run(900, 5);
  return world;
}

function play(world: AnsweringWorld, rates: Rates, seconds: number): void {
  world.change('shop', { [PAY]: rates });
  world.run(seconds);
}

test('work whose outcome turns unknown is not lost, and its share is named until it is known again', () => {
  const world = start();
  expect(describeGap(world)).toBeUndefined();
  play(world, { [UNSEEN]: 5 }, 900);
  expect(world.sent).toEqual([]);
  expect(describeGap(world)).toMatch(/^The outcome of (?:4\d|5\d)% of its recent work is unknown \(procedure pay\)\./);
  play(world, { 200: 5 }, 900);
  expect(describeGap(world)).toBeUndefined();
});

test('rare failures among unknown outcomes page nobody', () => {
  const world = start();
  play(world, { [UNSEEN]: 5, 500: 0.02 }, 600);
  expect(world.open.filter(({ severity }) => severity === 'critical')).toEqual([]);
});

test('an outage is resolved by successes, and not by unknown outcomes', () => {
  const world = start();
  play(world, { 500: 5 }, 60);
  play(world, { [UNSEEN]: 5 }, 90);
  expect(world.sent.filter((message) => message.startsWith('closed'))).toEqual([]);
  play(world, { 200: 5 }, 90);
  expect(world.sent.at(-1)).toBe('closed service/shop');
});
