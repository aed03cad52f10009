import fc from 'fast-check';
import { acquire, Ledger, release, renew } from '../testing/ledger.js';
import { FREE_KEPT_MAX, LeaseTable } from './lease-table.js';

test('a lease has one owner, and only that owner renews and releases it', () => {
  expect(
    new Ledger().kindsOf(
      acquire('a'),
      acquire('b'),
      renew('b'),
      release('b'),
      renew('a'),
      release('a'),
      renew('a'),
      acquire('b'),
    ),
  ).toEqual(['granted', 'held', 'lost', 'lost', 'renewed', 'released', 'lost', 'granted']);
});

test('services do not share names', () => {
  expect(
    new Ledger().kindsOf(acquire('a'), acquire('b', { service: 'web' }), release('a', { service: 'web' })),
  ).toEqual(['granted', 'granted', 'lost']);
});

test('a repeated request finds its grant and renews it; a second request of the owner does not', () => {
  const it = new Ledger();
  expect(it.apply([acquire('a')])).toEqual(it.apply([acquire('a')]));
  expect(it.lease?.holding?.renewal).toBe(2);
  expect(it.kindsOf(acquire('a', { requestId: 'other' }), release('a'), acquire('a'))).toEqual([
    'held',
    'released',
    'lost',
  ]);
});

test('another node that copies a request is not granted the lease', () => {
  expect(new Ledger().kindsOf(acquire('a'), acquire('a', { nodeId: 'b' }))).toEqual(['granted', 'held']);
});

test('tokens grow, also when the clock of the leader goes back, and follow the clock when it is ahead', () => {
  const it = new Ledger();
  const tokenAt = (atUnixMs: number) => {
    it.head = { ...it.head, atUnixMs };
    it.apply([acquire(`o${it.index}`, { name: `n${it.index}` })]);
    return it.table.lastToken;
  };
  expect([tokenAt(10), tokenAt(10), tokenAt(5), tokenAt(20)]).toEqual([10_240, 10_241, 10_242, 20_480]);
});

test('an expiry does nothing after a later renewal', () => {
  const it = new Ledger();
  it.apply([acquire('a')]);
  const token = it.table.lastToken;
  it.apply([renew('a')]);
  it.apply([], [{ kind: 'expire', token, renewal: 1 }]);
  expect(it.table.hasEnded(token)).toBe(false);
  expect(it.apply([renew('a')], [{ kind: 'expire', token, renewal: 2 }])).toEqual([
    { kind: 'lost', reason: 'it has ended: a did not renew it in time' },
  ]);
  expect([it.table.hasEnded(token), it.table.hasEnded(token + 1)]).toEqual([true, false]);
});

test('limits refuse new leases, and no renewal', () => {
  const it = new Ledger();
  it.head = { ...it.head, limits: { perServiceMax: 1, totalMax: 2 } };
  const results = it.apply([
    acquire('a'),
    acquire('b', { name: 'x' }),
    acquire('c', { service: 'web' }),
    acquire('d', { service: 'shop' }),
    renew('a'),
    release('a'),
    acquire('b', { name: 'x' }),
  ]);
  expect(results.map((one) => (one.kind === 'refused' ? one.reason.split(' ').at(-1) : one.kind))).toEqual([
    'granted',
    'leases.perServiceMax',
    'granted',
    'leases.totalMax',
    'renewed',
    'released',
    'granted',
  ]);
});

test('ticks are forgotten when they end, and of other free leases the latest are kept', () => {
  const it = new Ledger();
  it.apply([acquire('a', { use: 'tick' })]);
  expect([it.holderAt(30_000), it.lease]).toEqual([null, undefined]);
  for (let at = 0; at <= FREE_KEPT_MAX; at++)
    it.apply([acquire('a', { name: `n${at}` }), release('a', { name: `n${at}` })]);
  const names = [...it.table.all()].map(({ name }) => name);
  expect([names.length, names[0]]).toEqual([FREE_KEPT_MAX, 'n1']);
});

test('after a recovery holders go on, and nothing new is granted during the pause', () => {
  const it = new Ledger();
  it.apply([acquire('a')]);
  it.head = { ...it.head, group: 'g2' };
  expect(it.kindsOf(renew('a'), acquire('b', { name: 'x' }))).toEqual(['renewed', 'later']);
  it.holderAt(29_999);
  expect(it.kindsOf(acquire('b', { name: 'x' }))).toEqual(['later']);
  it.holderAt(30_000);
  expect(it.kindsOf(acquire('b', { name: 'x' }))).toEqual(['granted']);
});

test('a repeated request does not find its grant during a pause, since a recovery may have dropped its end', () => {
  const it = new Ledger();
  it.apply([acquire('a')]);
  it.head = { ...it.head, group: 'g2' };
  expect(it.kindsOf(acquire('a'))).toEqual(['later']);
  expect(it.lease?.holding?.renewal).toBe(1);
});

test('a backup that was saved just after a restore pauses the next new group too', () => {
  const [first, second] = [new LeaseTable(), new LeaseTable()];
  first.restored({ group: 'g0', lastToken: 5000 }, 1);
  second.restored(first.saved()!, 1);
  expect([second.lastToken, second.pause?.cause]).toEqual([5000, 'restored']);
});

test('a restore keeps the holders and the greater token, and pauses only if the backup is of another group', () => {
  const it = new Ledger();
  it.apply([acquire('a')]);
  it.table.restored({ group: 'g1', lastToken: 1 }, 2);
  expect([it.table.lastToken, it.table.pause, it.lease?.holding?.owner]).toEqual([1024, null, 'a']);
  it.table.restored({ group: 'g0', lastToken: 5000 }, 3);
  expect([it.table.lastToken, it.table.pause?.cause]).toEqual([5000, 'restored']);
});

test('a table made from a snapshot goes on exactly as the original does', () => {
  const step = fc
    .tuple(fc.constantFrom(acquire, acquire, renew, release), fc.constantFrom('a', 'b'), fc.constantFrom('x', 'y', 'z'))
    .map(([make, owner, name]) => make(owner, { name }));
  fc.assert(
    fc.property(fc.array(step), fc.array(step), (early, late) => {
      const [one, other] = [new Ledger(), new Ledger()];
      one.apply(early);
      other.table = new LeaseTable(JSON.parse(JSON.stringify(one.table.snapshot())));
      other.index = one.index;
      expect(other.apply(late)).toEqual(one.apply(late));
      expect([other.table.snapshot(), other.table.heldCount]).toEqual([one.table.snapshot(), one.table.heldCount]);
    }),
  );
});

const member = { nodeId: 'a', incarnation: 1 };

test.each([
  ['the verdict crashed', 'is free', { kind: 'transition', member, failure: 'crashed' }],
  ['the verdict unreachable', 'lasts', { kind: 'transition', member, failure: 'unreachable' }],
  ['the verdict hung', 'lasts', { kind: 'transition', member, failure: 'hung' }],
  ['an eviction', 'lasts', { kind: 'transition', member, failure: 'evicted' }],
  ['a class of failure that is not known yet', 'lasts', { kind: 'transition', member, failure: 'melted' }],
  ['a suspicion, a leave or a new boot', 'lasts', { kind: 'transition', member, failure: null }],
  ['a new mark', 'lasts', { kind: 'updated', member }],
  ['the removal of its holder from the list', 'lasts', { kind: 'removed' }],
])('with leases.freeOnCrash, after %s a lease %s', (_, expected, change) => {
  const it = new Ledger({ freeOnCrash: true });
  it.apply([acquire('a')]);
  it.follow({ kind: 'brake' }, change);
  expect([it.holderAt(0), it.holderAt(29_999)]).toEqual(expected === 'lasts' ? ['a', 'a'] : [null, null]);
});

test('a command that was proposed in an earlier term changes nothing', () => {
  const it = new Ledger();
  const command = { kind: 'leases', term: 2, ...it.head, own: [], steps: [acquire('a')] } as const;
  expect(it.table.apply(command, { index: 1, term: 3 })).toEqual({ kind: 'stale-term', seen: 2, current: 3 });
  expect(it.table.snapshot()).toEqual(new LeaseTable().snapshot());
  expect(it.table.apply(command, { index: 2, term: 2 })).toMatchObject({ results: [{ kind: 'granted' }] });
});
