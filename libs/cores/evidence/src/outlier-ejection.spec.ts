/** A Service on virtual time: it sends requests to the pods that are ready, and the pods follow the leader's messages. */
import type { MemberRecord } from '@muster/contracts';
import { OutlierEjection } from './outlier-ejection.js';
import { ResultHistory } from './result-history.js';

const MARK = { cause: 'errors', detail: '', isTotal: true, isOut: false, sinceUnixMs: 0 };

class Pod {
  readonly service = 'billing';
  readonly marks = [];
  incarnation = 1;
  status: MemberRecord['status'] = 'HEALTHY';
  rate = 10;
  share = 0;
  /** If false, the work that does not fail has an unknown outcome. */
  seesSuccesses = true;
  isProbed = true;
  ejectedUntilMs = 0;
  outlierUntilMs = 0;
  totals = { count: 0, failed: 0, unknown: 0, isEjected: false as boolean | undefined };
  readonly history = new ResultHistory(this.totals, 0);

  constructor(readonly nodeId: string) {}

  get failing() {
    return this.history.episode === null ? undefined : MARK;
  }
}

class Service {
  nowMs = 0;
  leader: OutlierEjection | null = new OutlierEjection(0);
  readonly pauses: number[] = [];
  readonly pods: [Pod, Pod, Pod, Pod];
  ejectedMax = 0;

  constructor(
    size = 4,
    private readonly random = Math.random,
  ) {
    this.pods = Array.from({ length: size }, (_, at) => new Pod(`p${at}`)) as Service['pods'];
    this.run(10);
  }

  get ejected(): string[] {
    return this.pods.filter((pod) => this.nowMs < pod.ejectedUntilMs).map(({ nodeId }) => nodeId);
  }

  run(seconds: number): this {
    for (let second = 0; second < seconds; second++) {
      this.nowMs += 1000;
      for (const pod of this.pods) this.serve(pod);
      const all = this.leader?.evaluate(this.pods, (pod) => (pod as Pod).totals, this.nowMs) ?? [];
      for (const { member, message, pauseMs } of all) {
        const outlierUntilMs = this.nowMs + message.forMs;
        Object.assign(member, { outlierUntilMs, ejectedUntilMs: message.isEjected ? outlierUntilMs : 0 });
        if (pauseMs !== undefined) this.pauses.push(pauseMs / 1000);
      }
      this.ejectedMax = Math.max(this.ejectedMax, this.ejected.length);
    }
    return this;
  }

  private serve(pod: Pod): void {
    const isEjected = this.nowMs < pod.ejectedUntilMs;
    const count = isEjected || pod.status === 'DOWN' ? 0 : pod.rate;
    const failed = Array.from({ length: count }, this.random).filter((draw) => draw < pod.share).length;
    pod.totals = {
      count: pod.totals.count + count,
      failed: pod.totals.failed + failed,
      unknown: pod.totals.unknown + (pod.seesSuccesses ? 0 : count - failed),
      isEjected: pod.isProbed ? isEjected : undefined,
    };
    pod.history.take(pod.totals, () => ({ count: 0, failed: 0 }), this.nowMs);
  }
}

function withOutlier(): Service {
  const service = new Service();
  service.pods[0].share = 1;
  expect(service.run(2).ejected).toEqual(['p0']);
  return service;
}

function seeded(seed: number): () => number {
  let state = seed * 7919;
  return () => (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647;
}

test('an outlier is tried again after growing pauses, and keeps its mark meanwhile', () => {
  const service = withOutlier();
  for (let second = 0; second < 900; second++) expect(service.run(1).pods[0].failing).toBeDefined();
  expect(service.pauses).toEqual([15, 30, 60, 120, 240, 300, 300]);
});

test('one that passes its trial stays in, and is forgiven after ten minutes', () => {
  const service = withOutlier();
  service.pods[0].share = 0;
  expect(service.run(700).pods[0].failing).toBeUndefined();
  service.pods[0].share = 1;
  expect(service.run(3).pauses).toEqual([15, 15]);
});

test.each([
  [1, 1, 0],
  [2, 1, 1],
  [3, 2, 0],
  [4, 2, 2],
  [4, 3, 0],
])('of %i pods with %i that fail, %i are ejected', (size, failing, ejected) => {
  const service = new Service(size);
  for (const pod of service.pods.slice(0, failing)) pod.share = 1;
  expect(service.run(120).ejectedMax).toBe(ejected);
});

test('a failure that all share ejects nobody, whatever its share, its length and the spread of requests', () => {
  for (let seed = 1; seed <= 300; seed++) {
    const random = seeded(seed);
    const service = new Service(2 + (seed % 5), random);
    const share = Math.min(1, 0.1 + 1.2 * random());
    for (const pod of service.pods) Object.assign(pod, { share, rate: Math.ceil(30 * random() ** 2) });
    service.run(Math.ceil(40 * random()));
    for (const pod of service.pods) pod.share = 0;
    expect({ seed, ejected: service.run(60).ejectedMax }).toEqual({ seed, ejected: 0 });
  }
});

test.each([
  ['fail too', { share: 1 }],
  ['die', { status: 'DOWN' }],
])('an outlier is readmitted at once when its peers %s', (_, change) => {
  const service = withOutlier();
  for (const pod of service.pods.slice(1)) Object.assign(pod, change);
  expect(service.run(1).ejected).toEqual([]);
});

test('without a leader it is ready after 4 s, and the next leader ejects it again', () => {
  const service = withOutlier();
  service.leader = null;
  expect(service.run(4).ejected).toEqual([]);
  service.leader = new OutlierEjection(service.nowMs);
  expect(service.run(3).ejected).toEqual([]);
  expect(service.run(3).ejected).toEqual(['p0']);
});

test('a pod that gets all requests closes its connections first, and is ejected when its peers do better', () => {
  const service = new Service();
  const [bad, good] = service.pods;
  for (const pod of service.pods) pod.rate = 0;
  Object.assign(bad, { rate: 10, share: 1 });
  expect(service.run(4).ejected).toEqual([]);
  expect(bad.outlierUntilMs).toBeGreaterThan(service.nowMs);
  [bad.rate, good.rate] = [0, 10];
  expect(service.run(2).ejected).toEqual(['p0']);
});

test('a pod whose agent answers no probe gets no message', () => {
  const service = new Service();
  Object.assign(service.pods[0], { share: 1, isProbed: false });
  expect(service.run(30).pods[0].outlierUntilMs).toBe(0);
});

test('peers whose outcomes are unknown do not make a failing pod an outlier', () => {
  const service = new Service();
  for (const pod of service.pods) pod.seesSuccesses = false;
  service.pods[0].share = 1;
  expect(service.run(60).ejectedMax).toBe(0);
});

test('unknown outcomes end no episode of failures, whereas successes do', () => {
  const service = new Service(1);
  const [pod] = service.pods;
  pod.share = 1;
  service.run(10);
  Object.assign(pod, { share: 0, seesSuccesses: false });
  service.run(15);
  expect(pod.failing).toBeDefined();
  pod.seesSuccesses = true;
  service.run(15);
  expect(pod.failing).toBeUndefined();
});
