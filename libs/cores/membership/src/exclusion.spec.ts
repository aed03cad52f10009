/** Members of several environments, with and without tokens, applied to the agreed state. */
import { encodeMember } from '@muster/contracts';
import fc from 'fast-check';
import { command, profile, rules, T0 } from '../testing/fixtures.js';
import { HEAD, type Name, Shop, shopOf } from '../testing/shop.js';
import { EXCLUSIONS_FROM, type Identity, isSameIdentity } from './exclusion.js';
import { isGone, type TokenState } from './member.js';
import { environmentIn } from './origin.js';
import { NO_TOKENS, Reviews, TOKEN_GRACE_MS, type TokenEvidence, unsignedBeat } from './reviews.js';
import { servicesOf } from './service-status.js';

describe('environments', () => {
  test.each<[string, Name[], string[]]>([
    ['a staging copy beside production is excluded', ['production', 'staging'], ['n1']],
    ['so is one that reported first', ['staging', 'production'], ['n0']],
    ['so is one beside a production that names none', [null, 'staging-2', 'pre-prod'], ['n1', 'n2']],
    ['of two other names the first stays', ['blue', 'green'], ['n1']],
    ['even if the second sounds more like production', ['eu-west', 'prod-copy'], ['n1']],
    ['spellings of one name are one environment', ['prod', ' Production', 'PRD'], []],
    ['a member that names none is never excluded', ['production', null], []],
    ['nor does it displace a staging fleet', ['staging', null, 'stage'], []],
    ['a production that begins to name itself is not locked out', [null, 'main', null], []],
  ])('%s', (_, names, excluded) => {
    expect(shopOf(names).excluded).toEqual(excluded);
  });

  test('a log of state version 6 replays with its own rule, by which a likelier name displaces', () => {
    const shop = shopOf(['eu-west', 'prod-copy'], EXCLUSIONS_FROM).judge('left', 'n1').act('forget', 'n1');
    expect(shop.excluded).toEqual(['n0']);
    expect(shop.membership.snapshot().environments).toEqual([{ service: 'shop', name: 'prod-copy' }]);
    expect(shop.membership.member('n0')).not.toHaveProperty('namedAtMs');
  });

  test('the environment outlasts all members and a restart, and the copy does not hide the outage', () => {
    const shop = shopOf(['blue', 'blue', 'green']).judge('admit', 'n2').act('evict', 'n0').act('forget', 'n0');
    shop
      .judge('down', 'n1')
      .judge('reap', 'n1', T0 + rules.reapAfterMs)
      .restart()
      .join('n3', 'green');
    expect(shop.records.map(({ nodeId }) => nodeId)).toEqual(['n2', 'n3']);
    expect(shop.excluded).toEqual(['n2', 'n3']);
    expect(servicesOf(shop.records)).toMatchObject([
      { state: 'down', reason: expect.stringContaining('another environment') },
    ]);
    expect(shop.join('n4', 'blue').excluded).toEqual(['n2', 'n3']);
  });

  test('an operator moves the service in one step, and no name replaces that choice', () => {
    const shop = shopOf(['production', 'staging', 'staging']).act('adopt', 'n1');
    expect(shop.excluded).toEqual(['n0']);
    expect(shop.restart().join('n3', 'production').excluded).toEqual(['n0', 'n3']);
  });

  test('adopting a member that names none excludes a copy that reported before it', () => {
    expect(shopOf(['staging', null]).act('adopt', 'n1').excluded).toEqual(['n0']);
  });

  test.each<[Name[], string[]]>([
    [[null], []],
    [['development'], []],
    [[null, null], ['n0']],
    [['production'], ['n0']],
  ])('when the first of %j restarts as test, %j is excluded', (names, excluded) => {
    expect(shopOf(names).join('n0', 'test').excluded).toEqual(excluded);
  });

  test.each<[Name[], string[]]>([
    [
      ['staging', 'staging', 'production'],
      ['n0', 'n1'],
    ],
    [['green', 'blue', 'blue'], ['n0']],
    [['staging', null], ['n0']],
    [[null, 'staging', 'staging'], []],
  ])('an upgrade that finds %j excludes %j', (names, excluded) => {
    const shop = shopOf(names, EXCLUSIONS_FROM - 1);
    expect(shop.excluded).toEqual([]);
    expect(shop.membership.snapshot()).not.toHaveProperty('environments');
    shop.membership.raise(EXCLUSIONS_FROM);
    shop.review(new Reviews(NO_TOKENS));
    expect(shop.excluded).toEqual(excluded);
    expect(shop.review(new Reviews(NO_TOKENS))).toEqual([]);
  });

  test('the longest names fit into a record', () => {
    const [, stray] = shopOf(['a'.repeat(256), 'b'.repeat(256)]).records;
    expect(stray?.excluded?.detail.length).toBeLessThan(400);
    expect(() => stray && encodeMember(stray)).not.toThrow();
  });
});

describe('tokens', () => {
  function evidenceOf(shown = new Map<string, Identity>(), revoked = new Set<string>()): TokenEvidence {
    return {
      areTokensRequired: () => true,
      hasShown: (nodeId, identity) => [shown.get(nodeId)].some((known) => known && isSameIdentity(known, identity)),
      isRevoked: (nodeId) => revoked.has(nodeId),
    };
  }
  const knowing = (shop: Shop): Map<string, Identity> => new Map(shop.records.map((record) => [record.nodeId, record]));

  test('a member is excluded from its first entry until it shows a token, and decides no environment', () => {
    const shop = new Shop().join('n0', 'staging', 'shown');
    shop.apply(new Reviews(evidenceOf()).stamped(shop.joining('n1', 'production')));
    shop.apply(new Reviews(evidenceOf()).stamped(shop.joining('n2', 'staging')));
    expect([...shop.heard.values()]).toEqual([undefined, 'token', 'token']);
    shop.review(new Reviews(evidenceOf(new Map([...knowing(shop)].slice(2)))));
    expect(shop.excluded).toEqual(['n1']);
  });

  test('a leader that a member has never reached leaves it in service, also after a false verdict', () => {
    const [shop, reviews] = [new Shop().join('n0', null, 'shown').restart(), new Reviews(evidenceOf())];
    for (const nowMs of [0, 10 * TOKEN_GRACE_MS]) expect(shop.review(reviews, nowMs)).toEqual([]);
    const refutation = { ...shop.judge('down', 'n0').joining('n0', null), incarnation: 1, seq: 99 };
    shop.apply(reviews.stamped(refutation));
    expect(shop.records).toMatchObject([{ status: 'JOINING' }]);
    expect(shop.excluded).toEqual([]);
  });

  test('when tokens are introduced or withdrawn, members have time to show one', () => {
    const shop = shopOf([null, null]).join('n2', null, 'shown');
    const shown = new Map<string, Identity>();
    const reviews = new Reviews(evidenceOf(shown, new Set(['n2'])));
    shop.review(reviews, 0);
    shown.set('n0', knowing(shop).get('n0') as Identity);
    shop.review(reviews, TOKEN_GRACE_MS - 1);
    expect(shop.excluded).toEqual([]);
    shop.review(reviews, TOKEN_GRACE_MS);
    expect(shop.excluded).toEqual(['n1', 'n2']);
    shop.review(new Reviews(NO_TOKENS));
    expect(shop.excluded).toEqual([]);
  });

  test('a review does not vouch for an address that the member announced after it was proposed', () => {
    const shop = new Shop().join('n0', null, 'missing');
    const late = new Reviews(evidenceOf(knowing(shop))).due(shop.membership, HEAD, 0);
    const moved = { ...profile, service: 'shop', httpUrl: 'http://elsewhere' };
    shop.apply({
      ...command('describe', { nodeId: 'n0', incarnation: 1 }),
      kind: 'describe',
      profile: moved,
      token: 'missing',
    });
    shop.apply({ kind: 'many', ...HEAD, commands: late });
    expect(late).toHaveLength(1);
    expect(shop.excluded).toEqual(['n0']);
  });

  test('a heartbeat without a token neither replaces nor moves a running member that has shown one', () => {
    const shop = new Shop().join('n0', null, 'shown');
    const real = { nodeId: 'n0', incarnation: 1, service: 'shop', httpUrl: 'http://n0', tags: {} };
    const [moved, newer] = [
      { ...real, httpUrl: 'http://elsewhere' },
      { ...real, incarnation: 2 },
    ];
    const counted = (beat: typeof real, evidence = evidenceOf()) =>
      unsignedBeat(beat, shop.membership.member('n0'), evidence);
    expect([counted(real), counted(moved), counted(newer)]).toEqual([real, real, null]);
    for (const beat of [moved, newer]) {
      expect(counted(beat, evidenceOf(new Map([['n0', beat]])))).toBe(beat);
      expect(counted(beat, NO_TOKENS)).toBe(beat);
    }
    shop.judge('down', 'n0');
    expect(counted(newer)).toBe(newer);
  });
});

describe('in any history', () => {
  const nodeId = fc.constantFrom('n0', 'n1', 'n2', 'n3');
  const stepOf = (names: readonly Name[], actions: readonly ('adopt' | 'evict' | 'forget')[]) =>
    fc.oneof(
      fc
        .tuple(
          nodeId,
          fc.constantFrom(...names),
          fc.constantFrom<TokenState | undefined>(undefined, 'shown', 'missing'),
        )
        .map((join) => (shop: Shop) => shop.join(...join)),
      fc
        .tuple(fc.constantFrom('admit', 'down', 'leave', 'left'), nodeId)
        .map((verdict) => (shop: Shop) => shop.judge(...verdict)),
      fc.tuple(fc.constantFrom(...actions), nodeId).map((given) => (shop: Shop) => shop.act(...given)),
    );
  const NAMES = [null, 'production', 'Prod', 'staging', 'dev', 'blue', 'green'];
  const historyOf = (...kinds: Parameters<typeof stepOf>) => fc.array(stepOf(...kinds), { maxLength: 40, size: 'max' });

  test('one environment at most gets requests, readers learn of each exclusion, and restarts change nothing', () => {
    fc.assert(
      fc.property(historyOf(NAMES, ['adopt', 'evict', 'forget']), (steps) => {
        const [shop, restarting] = [new Shop(), new Shop()];
        for (const step of steps) {
          step(shop);
          step(restarting).restart();
          const included = [...shop.membership.all()].filter(({ record }) => record.excluded === undefined);
          expect(new Set(included.flatMap(({ record }) => environmentIn(record.tags) ?? [])).size).toBeLessThan(2);
          expect(included.filter(({ token }) => token === 'missing')).toEqual([]);
          expect(shop.heard).toEqual(new Map(shop.records.map((record) => [record.nodeId, record.excluded?.cause])));
        }
        expect(restarting.membership.snapshot()).toEqual(shop.membership.snapshot());
      }),
    );
  });

  test('no name of a test system excludes a running member of production, or one that names none', () => {
    fc.assert(
      fc.property(historyOf([null, 'production', 'Prod', 'staging', 'dev'], ['evict', 'forget']), (steps) => {
        const shop = new Shop();
        for (const step of steps)
          for (const { record, token } of step(shop).membership.all()) {
            const isProduction = (environmentIn(record.tags) ?? 'production') === 'production';
            expect(isProduction && token !== 'missing' && !isGone(record.status) && record.excluded).toBeFalsy();
          }
      }),
    );
  });

  test('a member that serves is displaced only if its name is that of a test system, or the former name is back', () => {
    fc.assert(
      fc.property(historyOf(NAMES, ['evict', 'forget']), (steps) => {
        const shop = new Shop();
        for (const step of steps) {
          const { serving, records } = shop;
          const before = shop.membership.exclusions.environmentOf('shop');
          const after = step(shop).membership.exclusions.environmentOf('shop');
          const displaced = records.filter(({ nodeId, incarnation }) => {
            const record = shop.membership.member(nodeId)?.record;
            const runsOn = record?.incarnation === incarnation && !isGone(record.status) && record.status !== 'LEAVING';
            return serving.includes(nodeId) && runsOn && record.excluded !== undefined;
          });
          const isExcused = ['staging', 'development', undefined].includes(before?.name ?? undefined);
          expect(isExcused || after?.name === before?.former?.name ? [] : displaced).toEqual([]);
        }
      }),
    );
  });

  test('a service with one environment excludes nobody for it', () => {
    fc.assert(
      fc.property(historyOf(['production', 'prod', null], ['evict', 'forget']), (steps) => {
        const shop = new Shop().join('n0', null);
        for (const step of steps) {
          const vouched = [...step(shop).membership.all()].filter(({ token }) => token !== 'missing');
          expect(vouched.filter(({ record }) => record.excluded !== undefined)).toEqual([]);
        }
      }),
    );
  });
});
