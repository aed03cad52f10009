/** What a message lists as having changed when a loss began. */
import type { CallReport, Results } from '@muster/contracts';
import { formatChangesAtOnset } from '../src/text/at-onset.js';
import { groupIn, World } from '../testing/world.js';

const ORIGIN = 'http://origin:8080';

/** Two members of a shop that have run for ten minutes, and send to one topic. */
class Shop extends World {
  onsetUnixMs = 0;
  /** Gives the results of a member, by the seconds since the onset. */
  results: (nodeId: string, second: number) => Partial<Results> = () => ({});

  constructor() {
    super();
    this.add('shop', 2, { tags: { version: '1.0' } });
    this.onsetUnixMs = this.nowUnixMs + 600_000;
    this.play(600, 10);
  }

  play(seconds: number, stepSeconds = 1): this {
    for (let passed = 0; passed < seconds; passed += stepSeconds) {
      const nowUnixMs = this.nowUnixMs + 1000 * stepSeconds;
      for (const { nodeId, status, changedAtUnixMs } of this.members.values()) {
        const more = this.results(nodeId, (nowUnixMs - this.onsetUnixMs) / 1000);
        const results = { count: 1, failed: 0, flows: sendTo('orders'), ...more };
        if (status === 'LEFT') this.stopHeartbeats(nodeId);
        else this.report(nodeId, { seq: (nowUnixMs - changedAtUnixMs) / 1000, results });
      }
      this.run(stepSeconds, stepSeconds);
    }
    return this;
  }

  restart(nodeId: string, version = '1.0'): this {
    this.set(nodeId, 'HEALTHY', undefined, { incarnation: this.nowUnixMs, tags: { version } });
    return this;
  }

  describe(sinceUnixMs = this.onsetUnixMs): string {
    const { nowUnixMs } = this;
    const facts = {
      ...this.facts,
      nowUnixMs,
      members: [...this.members.values()],
      reports: this.reports.view(nowUnixMs),
    };
    const expected = facts.members.filter(({ status }) => status !== 'LEFT');
    const service = {
      name: 'shop',
      key: 'service/shop',
      all: facts.members,
      expected,
      serving: expected,
      servingCount: 2,
      needed: null,
    };
    return formatChangesAtOnset(service, sinceUnixMs, { facts });
  }
}

function sendTo(...topics: string[]): Results['flows'] {
  return { upMs: 0, spanMs: 5000, inputs: [], outputs: topics.map((topic) => ({ topic, n: 1 })) };
}

/** The report of a member whose last two calls failed at the onset. */
function failTwice(second: number): CallReport {
  const n = second < 10 ? 2 : 0;
  const ages = { streakMs: 1000 * second + 100, lastMs: 1000 * second };
  return { to: ORIGIN, n, ms: 1, failures: { failed: n, streak: 2, ...ages, class: 'remote', code: '503' } };
}

const DROPPED =
  'At the same time, the last calls to HTTP server at origin:8080 failed (status 503), and shop has not called it since.';

test('nothing is listed if nothing has changed', () => {
  expect(new Shop().play(30).describe()).toBe('');
});

describe('a target whose last calls have failed', () => {
  function play(ofOther: (second: number) => CallReport | undefined, seconds = 30): Shop {
    const shop = new Shop();
    shop.results = (nodeId, second) => ({ calls: [(nodeId === 'shop-1' ? failTwice : ofOther)(second) ?? []].flat() });
    return shop.play(seconds);
  }
  const succeedUntil =
    (last: number) =>
    (second: number): CallReport => ({
      to: ORIGIN,
      n: Number(second < last + 10),
      ms: 1,
      old: second >= last + 4,
    });

  test('is named once it is no longer called', () => {
    expect(play(() => undefined, 5).describe()).toBe('');
    expect(play(() => undefined).describe()).toBe(DROPPED);
  });

  test('is named if the last success of another member came before the failures', () => {
    expect(play(succeedUntil(-1)).describe()).toBe(DROPPED);
  });

  test('is not named if another member has called it with success since', () => {
    expect(play(succeedUntil(5)).describe()).toBe('');
  });

  test('is not named if the same member succeeded just after the failures', () => {
    const shop = new Shop();
    shop.results = (_, second) => {
      const call = failTwice(second);
      const recovered = { ...call, n: 3, old: true, failures: { ...call.failures!, streak: 0, streakMs: 0 } };
      return { calls: second === 1 ? [call] : second < 9 ? [recovered] : [] };
    };
    expect(shop.play(30).describe()).toBe('');
  });

  test('is still named when the agent has stopped reporting it', () => {
    const shop = play(() => undefined);
    shop.results = () => ({});
    expect(shop.play(900, 10).describe()).toBe(DROPPED);
  });

  test('is not named beside a loss that began minutes later', () => {
    const shop = play(() => undefined, 200);
    expect(shop.describe(shop.onsetUnixMs + 180_000)).toBe('');
  });

  test('makes room for one that has failed later, so memory stays bounded', () => {
    const shop = new Shop();
    shop.results = (_, second) => ({ calls: [{ ...failTwice(0), to: `http://host${second}:80` }] });
    const kept = shop.play(100).reports.view(shop.nowUnixMs).findRecentChanges('shop')?.listFailedTargets();
    expect([kept?.length, kept?.[0]?.url]).toEqual([16, 'http://host100:80']);
  });
});

describe('a topic', () => {
  test('is named if it is first used at the onset', () => {
    const shop = new Shop();
    shop.results = () => ({ flows: sendTo('order') });
    expect(shop.play(30).describe()).toBe('At the same time, shop was first seen sending to the topic order.');
  });

  test('is not new just because the coordinator has only begun to watch', () => {
    const shop = new Shop();
    expect(shop.describe(shop.onsetUnixMs - 590_000)).toBe('');
  });
});

describe('a start of members', () => {
  test('is a restart if the names stay', () => {
    expect(new Shop().restart('shop-1').restart('shop-2').play(30).describe()).toBe(
      'At the same time, shop-1 and shop-2 restarted.',
    );
  });

  test('is no restart if the member is added', () => {
    const shop = new Shop();
    shop.add('shop', 1, { tags: { version: '1.0' }, changedAtUnixMs: shop.nowUnixMs });
    expect(shop.play(30).describe()).toBe('At the same time, shop-3 started.');
  });

  test('is not listed if it is a release, which the message mentions anyway', () => {
    expect(new Shop().restart('shop-1', '1.1').restart('shop-2', '1.1').play(30).describe()).toBe('');
  });

  test('is not listed if it came well after the onset, as an attempt at a repair does', () => {
    expect(new Shop().play(60).restart('shop-1').play(30).describe()).toBe('');
  });
});

describe('the partitions of a group', () => {
  const MOVED = 'the consumers of the group orders changed, so its partitions may have moved.';
  function consume(...members: string[]): Shop {
    const shop = new Shop();
    const groups = [groupIn('flowing', { members }), groupIn('flowing', { group: 'others', members: ['mail-1'] })];
    shop.facts = { ...shop.facts, groups };
    return shop;
  }

  test('may have moved if one of its consumers has restarted', () => {
    expect(consume('shop-1', 'shop-2').restart('shop-2').play(30).describe()).toBe(
      `At the same time, shop-2 restarted; ${MOVED}`,
    );
  });

  test('may have moved if one of its consumers has left', () => {
    const shop = consume('shop-1');
    shop.set('shop-2', 'LEFT');
    expect(shop.play(30).describe()).toBe(`At the same time, ${MOVED}`);
  });

  test('are not mentioned if the member that restarted is no consumer', () => {
    expect(consume('shop-1').restart('shop-2').play(30).describe()).toBe('At the same time, shop-2 restarted.');
  });
});
