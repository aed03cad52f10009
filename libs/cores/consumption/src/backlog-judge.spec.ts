/**
 * Plays consumers of one group on virtual time, from their fetches to the verdict of a coordinator.
 *
 * @slow
 */
import type { ConsumerGroup } from '@muster/contracts';
import { BacklogJudge, ConsumerJudge, POLL_INSIDE_MS } from './index.js';

/** `batches` fetches only when all of its last fetch is handled, as kafkajs does. `port` shows an end with each record. */
type Client = 'batches' | 'prefetches' | 'port';
const CLIENTS: readonly Client[] = ['batches', 'prefetches', 'port'];
const STEP_S = POLL_INSIDE_MS / 1000;
const FETCHED_MAX = 5000;
const SEEDS = Array.from({ length: 24 }, (_, at) => at + 1);

interface Log {
  readonly partition: number;
  /** When each record came. */
  readonly cameAtS: number[];
  /** Where the records of an open transaction begin. */
  openFrom?: number;
  position: number;
  fetchedUntil: number;
  due: number;
}

class Member {
  readonly judge = new ConsumerJudge('unwatched');
  isPaused = false;
  private credit = 0;

  constructor(
    readonly nodeId: string,
    readonly logs: readonly Log[],
    private readonly client: Client,
    private readonly partitionCount: number,
    public perSecond: number,
  ) {
    this.judge.group = 'billing';
    this.judge.assigned(this.held);
  }

  get held(): { topic: string; partition: number }[] {
    return this.logs.map(({ partition }) => ({ topic: 'orders', partition }));
  }

  step(): void {
    this.judge.paused(this.isPaused ? this.held : []);
    if (this.isPaused) return;
    const isDone = this.logs.every(({ position, fetchedUntil }) => position >= fetchedUntil);
    if (this.client !== 'batches' || isDone) this.logs.forEach((log) => this.fetch(log));
    for (this.credit += this.perSecond * STEP_S; this.credit >= 1; this.credit--) this.handle();
  }

  private fetch(log: Log): void {
    log.fetchedUntil = Math.min(log.openFrom ?? log.cameAtS.length, log.position + FETCHED_MAX);
    if (this.client === 'port') return;
    const work = this.judge.partition('orders', log.partition);
    work.noteStableEnd(log.openFrom ?? log.cameAtS.length, log.cameAtS.length);
    work.fetched(log.cameAtS.length, this.client === 'batches' ? log.position : -1);
    work.partitionCount = this.partitionCount;
  }

  private handle(): void {
    const ready = this.logs.filter(({ position, fetchedUntil }) => position < fetchedUntil);
    if (this.client !== 'batches') ready.sort((a, b) => a.cameAtS[a.position]! - b.cameAtS[b.position]!);
    const [log] = ready;
    if (log === undefined) return;
    const work = this.judge.partition('orders', log.partition);
    if (this.client === 'port') work.noteEnd(log.cameAtS.length);
    work.started(log.position, 1);
    work.finished(log.position++);
  }
}

class Group {
  readonly logs: Log[];
  readonly coordinator = new BacklogJudge();
  members: Member[] = [];
  /** The first verdict that would open a problem, with the true wait of its partition at that time. */
  warning: (ConsumerGroup & { readonly atS: number; readonly trueWaitS: number }) | undefined;
  nowS = 0;
  private seq = 0;

  /** `perSecond` is what each of the members can handle. */
  constructor(
    private readonly client: Client,
    partitionCount: number,
    private readonly memberCount: number,
    private readonly perSecond: number,
  ) {
    const empty = { position: 0, fetchedUntil: 0, due: 0 };
    this.logs = Array.from({ length: partitionCount }, (_, partition) => ({ partition, cameAtS: [], ...empty }));
    this.start();
  }

  get view(): ConsumerGroup {
    const members = this.members.map(({ nodeId }) => nodeId);
    const unseen = { kafka: null, detail: '', lagRecords: null, lagSeconds: null, stuckPartitions: 0 };
    return this.coordinator.addTo([{ ...unseen, group: 'billing', state: 'flowing', members }], 1000 * this.nowS)[0]!;
  }

  start(): void {
    this.members = Array.from({ length: this.memberCount }, (_, at) => {
      const logs = this.logs.filter(({ partition }) => partition % this.memberCount === at);
      return new Member(`billing-${at}`, logs, this.client, this.logs.length, this.perSecond);
    });
  }

  /** `rateOf` gives the records per second that come to a partition. */
  run(seconds: number, rateOf: (partition: number) => number): void {
    for (const untilS = this.nowS + seconds; this.nowS < untilS;) {
      this.nowS += STEP_S;
      for (const log of this.logs)
        for (log.due += rateOf(log.partition) * STEP_S; log.due >= 1; log.due--) log.cameAtS.push(this.nowS);
      for (const member of this.members) this.stepMember(member);
      if (this.warning === undefined && this.nowS % 2 === 0) this.judge();
    }
  }

  private stepMember(member: Member): void {
    member.step();
    member.judge.poll(1000 * this.nowS);
    if (this.nowS % 2 !== 0) return;
    const backlog = member.judge.readBacklog();
    const results = { count: 0, failed: 0, ...(backlog && { backlogs: [backlog] }) };
    const beat = { nodeId: member.nodeId, incarnation: 1, seq: ++this.seq, intervalMs: 2000, results };
    this.coordinator.take(beat, 1000 * this.nowS);
  }

  private judge(): void {
    const { view, nowS } = this;
    if (view.backlog?.isExcessive !== true) return;
    const { cameAtS, position } = this.logs[view.backlog.partition]!;
    this.warning = { ...view, atS: nowS, trueWaitS: nowS - (cameAtS[position] ?? nowS) };
  }
}

/** A group in ordinary traffic, whose shape and load come from the seed. */
function generate(seed: number, client = CLIENTS[seed % CLIENTS.length]!) {
  let state = Math.imul(seed, 0x9e3779b1) >>> 0;
  const between = (low: number, high: number): number => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return low + ((high - low) * state) / 2 ** 32;
  };
  const memberCount = Math.floor(between(1, 4));
  const partitionCount = memberCount * Math.floor(between(memberCount === 1 ? 2 : 1, 5));
  const perSecond = between(5, 30);
  const group = new Group(client, partitionCount, memberCount, perSecond);
  /** The rate on each partition that keeps the members fully busy. */
  const fullRate = (perSecond * memberCount) / partitionCount;
  const load = between(0.05, 0.4);
  const usual = (): number => load * fullRate * between(0.5, 1.5);
  group.run(60, usual);
  return { group, between, perSecond, fullRate, usual, partitionCount };
}

describe.each(SEEDS)('history %i', (seed) => {
  test.each(['is deployed', 'is paused'])('a group that %s catches up in silence, also with uneven keys', (event) => {
    const { group, between, perSecond } = generate(seed);
    const share = between(0.2, 0.6);
    const uneven = (partition: number): number => perSecond * (partition === 1 ? share : 0.02) * between(0.5, 1.5);
    if (event === 'is deployed') group.members = [];
    for (const member of group.members) member.isPaused = true;
    group.run(between(200, 600), uneven);
    if (event === 'is deployed') group.start();
    for (const member of group.members) member.isPaused = false;
    group.run(20, uneven);
    expect(group.view.lagRecords).toBeGreaterThan(0);
    group.run(1500, uneven);
    expect([group.warning, group.view.backlog]).toEqual([undefined, undefined]);
  });

  test('a new group reads a topic from its beginning in silence', () => {
    const { group, between, fullRate, usual } = generate(seed);
    group.members = [];
    group.run(1, (partition) => fullRate * (partition === 1 ? 900 : between(0, 200)));
    for (const log of group.logs) log.position = log.fetchedUntil = 0;
    group.start();
    group.run(900, usual);
    expect(group.warning).toBeUndefined();
  });

  test('what a job has put into all partitions is worked off in silence, by members of unequal speed', () => {
    const { group, between, fullRate, usual } = generate(seed);
    for (const member of group.members) member.perSecond *= between(0.9, 1.3);
    const isFlood = seed % 2 === 0;
    const [seconds, times] = isFlood ? [between(1, 240), between(8, 12)] : [between(30, 120), between(2, 4)];
    group.run(seconds, () => times * fullRate * between(0.8, 1.2));
    group.run(2 * seconds * times, usual);
    expect(group.warning).toBeUndefined();
  });

  describe('with transactions on one partition', () => {
    /** `load` is the share of a member's time that their records need. */
    function commitEvery(seconds: number, load: number): Group {
      const { group, perSecond } = generate(seed, CLIENTS[seed % 2]);
      const log = group.logs[0]!;
      while (group.nowS < 900) {
        log.openFrom = log.cameAtS.length;
        group.run(seconds, (partition) => (partition === 0 ? load * perSecond : 0.01));
      }
      return group;
    }

    test('records do not wait for the consumer until they are committed', () => {
      expect(commitEvery(75 + 5 * seed, 0.2).warning).toBeUndefined();
    });

    test('a consumer that lags behind the committed records is reported', () => {
      expect(commitEvery(20 + seed, 2).warning?.backlog).toMatchObject({ partition: 0, isExcessive: true });
    });
  });

  test('a wait that keeps growing is reported, is not overstated, and blames no partition', () => {
    const { group, between, fullRate } = generate(seed);
    const times = between(1.4, 3);
    group.run(900, () => times * fullRate * between(0.8, 1.2));
    expect(group.warning).toMatchObject({ state: 'falling-behind', backlog: { growth: expect.anything() } });
    expect(group.warning?.backlog?.hot).toBeUndefined();
    expect(group.warning?.backlog?.waitSeconds).toBeLessThanOrEqual(1.25 * group.warning!.trueWaitS);
  });

  test.each(['at once', 'steadily'])('an import that sends %s with one key makes its partition hot', (manner) => {
    const { group, between, perSecond, usual, partitionCount } = generate(seed, CLIENTS[seed % 2]);
    const hot = Math.floor(between(0, partitionCount));
    const [seconds, times] = manner === 'at once' ? [1, between(150, 400)] : [200, between(2, 5)];
    group.run(seconds, (partition) => usual() + (partition === hot ? times * perSecond : 0));
    group.run(100, usual);
    expect(group.warning?.backlog).toMatchObject({ topic: 'orders', partition: hot, hot: expect.anything() });
    expect(group.warning?.atS).toBeLessThan(60 + (manner === 'at once' ? 70 : 200));
    expect(group.warning?.backlog?.waitSeconds).toBeLessThanOrEqual(1.25 * group.warning!.trueWaitS);
  });
});

describe.each(CLIENTS)('with a client of the kind %s', (client) => {
  test('a group shows its hot partition and its lag, until the backlog is worked off', () => {
    const group = new Group(client, 3, 3, 10);
    group.run(30, () => 1);
    group.run(STEP_S, (partition) => (partition === 2 ? 2000 : 1));
    // The wait is a lower bound, which may fall short by an eighth.
    group.run(69, () => 1);
    expect(group.view).toMatchObject({
      state: 'falling-behind',
      detail: expect.stringMatching(/^partition 2 of "orders" is hot: records wait for at least 6\d s$/),
      backlog: { nodeId: 'billing-2', isExcessive: true },
    });
    group.run(80, () => 1);
    expect(group.view).toMatchObject({ state: 'flowing', lagRecords: null });
  });

  test('the only partition of a topic is not hot', () => {
    const group = new Group(client, 1, 1, 10);
    group.run(30, () => 1);
    group.run(1, () => 3000);
    group.run(200, () => 1);
    expect([group.warning, group.view.state]).toEqual([undefined, 'catching-up']);
  });

  test('a backlog from before the start is reported if it keeps growing', () => {
    const group = new Group(client, 2, 1, 10);
    group.members = [];
    group.run(20, () => 10);
    group.start();
    group.run(700, () => 10);
    expect(group.warning?.backlog?.growth?.forMs).toBeGreaterThanOrEqual(180_000);
  });

  test('a flood that does not end is reported after a quarter of an hour', () => {
    const group = new Group(client, 2, 1, 20);
    group.run(30, () => 1);
    group.run(1800, () => 80);
    expect(group.warning?.atS).toBeGreaterThan(900);
  });
});

test('offsets that the handler never gets, such as transaction markers, are no backlog', () => {
  const judge = new ConsumerJudge('reported');
  const [marked, flowing] = [judge.partition('orders', 0), judge.partition('orders', 1)];
  for (let offset = 0; offset < 400; offset++) {
    marked.fetched(500, 0);
    flowing.fetched(offset + 1, offset);
    flowing.started(offset, 1);
    flowing.finished(offset);
    judge.poll(offset * POLL_INSIDE_MS);
  }
  expect(judge.readBacklog()).toBeUndefined();
});

test('the figures of the brokers stay, a late heartbeat changes nothing, and the report of a silent member ends', () => {
  const coordinator = new BacklogJudge();
  const backlog = { group: 'billing', topic: 'orders', partition: 1, waitMs: 70_000, records: 90, forMs: 70_000 };
  const beat = { nodeId: 'a', incarnation: 1, seq: 9, intervalMs: 1000 };
  const results = { count: 0, failed: 0, backlogs: [{ ...backlog, skew: { records: 500 } }] };
  coordinator.take({ ...beat, results }, 0);
  coordinator.take({ ...beat, seq: 8 }, 0);
  const figures = { state: 'catching-up', lagRecords: 95, lagSeconds: 72, stuckPartitions: 0 } as const;
  const seen = { kafka: 'main', group: 'billing', detail: '', members: ['a'], ...figures };
  expect(coordinator.addTo([seen], 1000)).toMatchObject([{ ...figures, backlog: { isExcessive: true } }]);
  expect(coordinator.addTo([seen], 12_000)).toEqual([seen]);
});
