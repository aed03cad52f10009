/** Tests that a rollback is recognised, and is advised only towards a better release that the failure came after. */
import { CallingWorld } from '../testing/calling-world.js';

const bug = (name: string) => ({ class: 'bug', via: '', error: `${name}: no`, at: `${name} (cart.js:1)` });

let world: CallingWorld;
beforeEach(() => void (world = new CallingWorld()));

/** Replaces all members with a version whose requests all fail with the given error, or all succeed. */
function release(version: string, seconds: number, error?: string): void {
  world.deploy('shop', version);
  fail(seconds, error);
}

function fail(seconds: number, error?: string): void {
  world.change('shop', { ownFailure: () => (error === undefined ? undefined : bug(error)) });
  world.run(seconds);
}

const describeOpen = (): string => world.open.map(({ title, advice }) => `${title}. ${advice}`).join();

test.each([
  ['1.0.0', '1.1.0'],
  ['9f8b5c4', '5c4b7d9'],
])('a later failure of %s is not blamed on the rollback from %s', (good, broken) => {
  release(good, 50);
  release(broken, 25, 'TypeError');
  expect(describeOpen()).toContain(`Roll shop back to ${good}.`);
  release(good, 100);
  fail(10, 'RangeError');
  expect(describeOpen()).toBe('shop: GET /a returns 500. Fix the error that shop throws at RangeError (cart.js:1).');
  expect(world.open[0]?.timeline?.map(({ text }) => text)).toContain(
    `The rollback of shop from ${broken} to ${good} began`,
  );
});

test('a version that fails from the moment of a rollback is named, without advice to return', () => {
  release('2.0.0', 90);
  release('1.9.0', 60, 'TypeError');
  const texts = world.told.map(({ title, advice }) => `${title}. ${advice}`);
  expect(texts[0]).toContain('since the rollback to version 1.9.0');
  expect([...texts, describeOpen()].join()).not.toContain('back to 2.0.0');
});

test('a release that is deployed again after its rollback is new again', () => {
  for (const version of ['aa', 'bb', 'aa']) release(version, 50);
  release('bb', 15, 'TypeError');
  expect(describeOpen()).toContain('on the new version bb. Roll shop back to aa.');
});

test('a failed fix is rolled back to the last good release, and not to the one that it was to fix', () => {
  release('1.0.0', 50);
  release('1.1.0', 25, 'TypeError');
  release('1.1.1', 15, 'RangeError');
  expect(describeOpen()).toContain('Roll shop back to 1.0.0 (1.1.0 had faults too).');
});

test('a release is not mentioned for an error that the previous release had too', () => {
  release('1.0.0', 200);
  fail(15, 'TypeError');
  release('1.1.0', 15, 'TypeError');
  expect(describeOpen()).toBe('shop: GET /a returns 500. Fix the error that shop throws at TypeError (cart.js:1).');
});

test.each([15, 60, 400])('a release is not mentioned for a route that has worked on it for %i s', (seconds) => {
  release('1.0.0', 50);
  release('1.1.0', seconds);
  fail(60, 'TypeError');
  expect(world.told.map(({ title, advice }) => `${title}. ${advice}`)).toEqual([
    'shop: GET /a returns 500. Fix the error that shop throws at TypeError (cart.js:1).',
  ]);
});

test('a release is named, and not rolled back, if the route had no work on the release before', () => {
  world.change('shop', { perSecond: 0 });
  release('1.0.0', 50);
  world.change('shop', { perSecond: 5 });
  release('1.1.0', 15, 'TypeError');
  expect(world.open).toMatchObject([
    {
      title: 'shop: GET /a returns 500 on the new version 1.1.0',
      reason: expect.stringContaining('Muster cannot tell whether 1.1.0 is at fault.'),
      advice: 'Fix the error that shop throws at TypeError (cart.js:1).',
    },
  ]);
});

test('a release whose cold start has failed is not blamed for a fault after minutes of good work', () => {
  release('1.0.0', 50);
  release('1.1.0', 3, 'Error');
  fail(300);
  fail(30, 'TypeError');
  expect(describeOpen()).toBe('shop: GET /a returns 500. Fix the error that shop throws at TypeError (cart.js:1).');
});

test.each([
  ['1.2.0', 'on the new version 1.2.0. Roll shop back to 1.1.0. Fix the error in the details.'],
  ['1.0.0', 'since the rollback to version 1.0.0. 1.0.0 may not fit what 1.1.0 left behind.'],
])(
  'if %s crashes at its start while no member serves, the release that ran last is the previous one',
  (version, text) => {
    release('1.0.0', 50);
    release('1.1.0', 50);
    world.deploy('shop', version, { count: 0 });
    for (const incarnation of [1, 2, 3]) {
      const report = { nodeId: 'new', service: 'shop', isAtStart: true, cause: 'exception', version, incarnation };
      world.reports.takeExit(report, world.nowUnixMs);
      world.run(5);
    }
    expect(describeOpen()).toContain(text);
  },
);

test('a release that has served is not blamed if it crashes at a later start', () => {
  release('1.0.0', 50);
  release('1.1.0', 30);
  world.deploy('shop', '1.1.0', { count: 0 });
  for (const incarnation of [1, 2, 3]) {
    const report = { nodeId: 'new', service: 'shop', isAtStart: true, cause: 'exception', incarnation };
    world.reports.takeExit({ ...report, version: '1.1.0' }, world.nowUnixMs);
    world.run(5);
  }
  expect(describeOpen()).toMatch(/crashes on startup\. Fix the error/);
});

test.each([
  ['is unknown if there is nothing to point to', false, undefined, true],
  ['is not called unknown if an error is quoted', false, 'Error: no template', false],
  ['is not called unknown if it came with a release', true, undefined, false],
])('the cause of a failing route %s', (_, isReleased, error, isUnknown) => {
  release('1.0.0', 100);
  if (isReleased) world.deploy('shop', '1.1.0');
  world.change('shop', { ownFailure: () => ({ class: 'other', code: '503', via: '', error }) });
  world.run(15);
  expect(world.open[0]?.reason.includes('The cause is unknown')).toBe(isUnknown);
});

test('a release that proves to be worse after the first message is sent once more, with the advice to roll back', () => {
  release('1.0.0', 90);
  world.deploy('shop', '1.1.0');
  // As long as only one member fails, that member may have a fault of its own.
  world.change('shop', { ownFailure: ({ nodeId }) => (nodeId === 'shop-3' ? bug('TypeError') : undefined) });
  world.run(12);
  fail(30, 'TypeError');
  expect(world.sent).toEqual(['opened service/shop', 'worsened service/shop']);
  expect(world.told.map(({ advice }) => advice.startsWith('Roll shop back to 1.0.0.'))).toEqual([false, true]);
  expect(describeOpen()).toContain('Roll shop back to 1.0.0.');
});

test('a release that is known to be worse from the first message on is sent once', () => {
  release('1.0.0', 90);
  release('1.1.0', 300, 'TypeError');
  expect(world.told.map(({ advice }) => advice)).toEqual([expect.stringContaining('Roll shop back to 1.0.0.')]);
});

test('an outage that begins in the first minute of a quiet service stays critical', () => {
  world.change('shop', { perSecond: 0.5 });
  release('1.0.0', 8);
  fail(300, 'TypeError');
  expect(world.told.map(({ severity }) => severity)).toEqual(['critical']);
});

describe('a member that is leaving, and that a caller still holds a connection to,', () => {
  const ORDERS = 'http://orders:80';
  const listTold = (): string[] => [...new Set(world.told.map(({ key }) => key))];
  const setCallsFailing = (isFailing: boolean): void =>
    world.change('web', {
      calls: () => [{ to: ORDERS, ms: 5, ...(isFailing && { failure: { class: 'remote', code: '500' } }) }],
    });

  /** Starts a good version, while the members of the version before fail and take their time to end. */
  function replaceSlowly(): void {
    const old = [...world.members.values()].filter(({ service }) => service === 'orders').map(({ nodeId }) => nodeId);
    world.deploy('orders', '1.0.0', { keepsOld: true });
    for (const nodeId of old) world.set(nodeId, 'LEAVING');
    world.change('orders', { ownFailure: ({ nodeId }) => (old.includes(nodeId) ? bug('TypeError') : undefined) });
    world.run(60);
    for (const nodeId of old) world.stop(nodeId, 'LEFT');
    setCallsFailing(false);
    world.run(90);
  }

  beforeEach(() => {
    for (const service of ['web', 'orders']) world.deploy(service, '1.1.0');
    setCallsFailing(false);
    world.run(60);
  });

  test('keeps the blame for the failures of that caller', () => {
    world.change('orders', { ownFailure: () => bug('TypeError') });
    setCallsFailing(true);
    world.run(30);
    replaceSlowly();
    expect(listTold()).toEqual(['service/orders']);
    expect(world.open).toEqual([]);
  });

  test('opens no problem if no caller fails', () => {
    replaceSlowly();
    expect(listTold()).toEqual([]);
  });
});
