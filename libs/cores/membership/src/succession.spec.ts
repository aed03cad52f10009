/** Rollouts that rename an environment, and the copies that must not be taken for one. */
import { rules } from '../testing/fixtures.js';
import { type Name, Shop, shopOf } from '../testing/shop.js';
import { EXCLUSIONS_FROM } from './exclusion.js';
import { NO_TOKENS, Reviews } from './reviews.js';
import { RETURN_MS, ROLLOUT_MS, SUCCESSION_FROM } from './succession.js';

const RENAMES: [Name, Name][] = [
  ['prod', 'prod-eu'],
  ['prod', 'eu-west'],
  ['eu-west', 'prod'],
  ['blue', 'green'],
  ['staging', 'staging-2'],
];

describe.each(RENAMES)('a rename from %s to %s', (from, to) => {
  test('is followed when the last old member of a rolling deploy announces its leave', () => {
    const shop = shopOf([from, from]).join('new0', to).judge('left', 'n0').join('new1', to).restart();
    expect(shop.serving).toEqual(['n1']);
    expect(shop.judge('leave', 'n1').serving).toEqual(['new0', 'new1']);
  });

  test('is followed when all members stop first, however long ago', () => {
    const shop = shopOf([from, from]).judge('left', 'n0').judge('left', 'n1').later(rules.reapAfterMs);
    expect(shop.judge('reap', 'n0').judge('reap', 'n1').restart().join('new0', to).serving).toEqual(['new0']);
  });

  test.each(['left', 'down'] as const)('is followed when the only process is %s, and starts again', (end) => {
    expect(shopOf([from]).judge(end, 'n0').join('n0', to).serving).toEqual(['n0']);
  });

  test('is followed when each node restarts in turn', () => {
    const shop = shopOf([from, from]).join('n0', to);
    expect(shop.serving).toEqual(['n1']);
    expect(shop.join('n1', to).serving).toEqual(['n0', 'n1']);
  });

  test('waits for an old member that is DOWN, until an operator forgets it', () => {
    const shop = shopOf([from, from, to]).judge('down', 'n0').later(1000).judge('left', 'n1');
    expect(shop.serving).toEqual([]);
    expect(shop.act('forget', 'n0').serving).toEqual(['n2']);
  });

  test('is followed at full strength if an old member has crashed, and the others have left since', () => {
    const shop = shopOf([from, from, from, to]);
    for (const nodeId of ['n0', 'n1', 'n2']) shop.judge('admit', nodeId);
    shop.judge('down', 'n0').later(1000).judge('left', 'n1').join('new1', to).judge('left', 'n2');
    expect(shop.serving).toEqual([]);
    expect(shop.restart().join('new2', to).serving).toEqual(['n3', 'new1', 'new2']);
  });

  test.each(['leave', 'left'] as const)('is followed with the %s of the last old member after a crash', (end) => {
    const shop = shopOf([from, from, to, to]).judge('down', 'n0').later(1000);
    expect(shop.judge(end, 'n1').serving).toEqual(['n2', 'n3']);
  });

  test.each(['left', 'down'] as const)('is not followed if one old member is %s, and the last one crashes', (end) => {
    const shop = shopOf([from, from, to, to, to]).judge(end, 'n0').later(1000);
    expect(shop.judge('down', 'n1').serving).toEqual([]);
  });

  test('is not followed against the choice of an operator', () => {
    expect(shopOf([from, to]).act('adopt', 'n0').judge('left', 'n0').serving).toEqual([]);
  });

  test('is rolled back, and one straggler displaces no fleet', () => {
    const shop = shopOf([from, to, to, to]).judge('left', 'n0').join('back0', from);
    expect(shop.serving).toEqual(['n1', 'n2', 'n3']);
    expect(shop.judge('left', 'n1').join('back1', from).judge('left', 'n2').serving).toEqual(['back0', 'back1']);
  });
});

test('a member that has crashed and was replaced does not hold a rename up', () => {
  const shop = shopOf(['prod']).judge('admit', 'n0').judge('down', 'n0').join('n1', 'prod').judge('admit', 'n1');
  expect(shop.join('n2', 'prod-eu').judge('left', 'n1').serving).toEqual(['n2']);
});

test('members that name no environment serve throughout a rename', () => {
  const shop = shopOf(['prod', null, 'prod-eu']);
  expect(shop.serving).toEqual(['n0', 'n1']);
  expect(shop.judge('left', 'n0').serving).toEqual(['n1', 'n2']);
});

describe('a copy', () => {
  test.each(['left', 'down'] as const)('that is %s has taken nothing away, whatever its name', (end) => {
    const shop = shopOf(['eu-west', 'prod-copy']);
    expect([shop.serving, shop.judge(end, 'n1').serving]).toEqual([['n0'], ['n0']]);
  });

  test.each<Name>(['prod', 'eu-west', null])('from staging gets nothing when it outlives %s', (own) => {
    const shop = shopOf([own, 'staging']).judge('left', 'n0');
    expect(shop.serving).toEqual([]);
    expect(shop.act('forget', 'n0').join('n2', 'staging').serving).toEqual([]);
  });

  test('gets nothing while production is DOWN', () => {
    expect(shopOf(['eu-west', 'prod-copy']).judge('down', 'n0').serving).toEqual([]);
  });

  test('that has run for long is no rollout, also after a restart of its own', () => {
    const shop = shopOf(['prod', 'ada']).later(ROLLOUT_MS + 1);
    expect(shop.judge('left', 'n1').join('n1', 'ada').judge('left', 'n0').serving).toEqual([]);
  });

  test('that a restart of production has let in gives way again', () => {
    const shop = shopOf(['prod', 'ada']).judge('left', 'n0').restart();
    expect(shop.join('n2', 'prod').serving).toEqual(['n2']);
    expect(shop.judge('down', 'n2').serving).toEqual([]);
  });

  test('without a token is never followed', () => {
    const shop = new Shop().join('n0', 'prod', 'shown').join('n1', 'prod-eu', 'missing').judge('left', 'n0');
    expect(shop.join('n2', 'prod', 'shown').membership.exclusions.environmentOf('shop')).toEqual({
      name: 'production',
    });
  });

  test('that reported first hands over to production when it leaves, and does not get the service back', () => {
    const shop = shopOf(['ada', 'prod']).later(ROLLOUT_MS + 1);
    expect(shop.judge('left', 'n0').join('n0', 'ada').serving).toEqual(['n1']);
  });

  test('with the name of long ago is a newcomer', () => {
    const shop = shopOf(['prod', 'prod-eu']).judge('left', 'n0');
    expect(shop.later(RETURN_MS + 1).join('n2', 'prod').serving).toEqual(['n1']);
  });
});

describe('after the upgrade from state version 6', () => {
  function upgraded(shop: Shop): string[] {
    shop.later(2 * ROLLOUT_MS).membership.raise(SUCCESSION_FROM);
    shop.restart().review(new Reviews(NO_TOKENS));
    expect(shop.review(new Reviews(NO_TOKENS))).toEqual([]);
    return shop.serving;
  }

  test('a service that a brief copy has locked out serves again, also if the copy is forgotten', () => {
    const locked = (): Shop => shopOf(['eu-west', 'eu-west', 'prod-copy'], EXCLUSIONS_FROM).judge('left', 'n2');
    expect(locked().serving).toEqual([]);
    expect(upgraded(locked())).toEqual(['n0', 'n1']);
    expect(upgraded(locked().act('forget', 'n2'))).toEqual(['n0', 'n1']);
  });

  test('a service that a rename has locked out serves again', () => {
    expect(upgraded(shopOf(['prod', 'prod-eu'], EXCLUSIONS_FROM).judge('left', 'n0'))).toEqual(['n1']);
  });

  test('copies stay excluded', () => {
    expect(upgraded(shopOf(['prod', 'ada', 'staging'], EXCLUSIONS_FROM))).toEqual(['n0']);
    expect(upgraded(shopOf(['prod', 'ada'], EXCLUSIONS_FROM).judge('down', 'n0'))).toEqual([]);
    expect(upgraded(shopOf(['prod', 'staging'], EXCLUSIONS_FROM).judge('left', 'n0'))).toEqual([]);
  });
});
