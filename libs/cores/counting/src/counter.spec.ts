import { resultsSchema } from '@muster/contracts';
import fc from 'fast-check';
import { createPlainSight } from '../testing/plain-sight.js';
import { CountedTarget, CountedWork, Counter, type Failure, hashOf, selectReports, TargetTable } from './index.js';

const REFUSED: Failure = { class: 'connect', code: 'ECONNREFUSED', error: 'Error: refused' };
const STATUS_500: Failure = { class: 'other', code: '500' };

interface Request {
  readonly route: string;
  readonly host: string;
  readonly ms: number;
  readonly callFailure?: Failure | undefined;
  readonly failure?: Failure | undefined;
}

/** Feeds one counter with finished requests, each of which makes one call, and keeps the results of its heartbeats. */
class Process {
  readonly beats: ReturnType<Counter['takeResults']>[] = [];
  private readonly targets = new TargetTable();
  private readonly counter: Counter;
  private nowMs = 0;

  constructor(private readonly sight = createPlainSight()) {
    this.counter = new Counter(sight, 0);
  }

  serve({ route, host, ms, callFailure, failure }: Request): this {
    const { targets, counter } = this;
    const work = new CountedWork(this.nowMs);
    const target =
      targets.find('http', host) ?? targets.add(new CountedTarget('http', host, false, this.sight.errors), this.nowMs);
    const use = work.use(target)!;
    use.begin(this.nowMs);
    use.end((this.nowMs += ms));
    use.failure = callFailure;
    target.add(this.nowMs, ms, callFailure);
    counter.flows.addSent('orders', 1, work, this.nowMs);
    counter.routes.count(route, this.nowMs, work, failure ? { is: 'failed', failure } : { is: 'succeeded' });
    const calls = selectReports(targets.listReportable(this.nowMs).map((listed) => listed.report(this.nowMs)));
    const observed = {
      routes: counter.routes.report(this.nowMs),
      calls,
      callDurations: targets.durations.take(this.nowMs),
    };
    this.beats.push(counter.takeResults(observed, this.nowMs));
    return this;
  }

  get lastFailures() {
    return this.beats.at(-1)?.routes?.[0]?.failures;
  }
}

const requests = fc.array(
  fc.record({
    route: fc.nat(20).map((number) => `GET /${number}`),
    host: fc.nat(80).map((number) => `host-${number}:80`),
    ms: fc.nat(3000),
    callFailure: fc.constantFrom(undefined, REFUSED),
    failure: fc.constantFrom(undefined, STATUS_500),
  }),
  { maxLength: 60, size: 'max' },
);

test('two counters in one process give the same valid results as each of them would alone', () => {
  fc.assert(
    fc.property(requests, requests, (own, others) => {
      const [alone, beside, other] = [new Process(), new Process(), new Process()];
      for (const request of own) alone.serve(request);
      for (const [at, request] of own.entries()) {
        beside.serve(request);
        if (at < others.length) other.serve(others[at]!);
      }
      expect(beside.beats).toEqual(alone.beats);
      resultsSchema.parse({ count: 0, failed: 0, ...alone.beats.at(-1) });
    }),
    { numRuns: 20 },
  );
});

describe('a request that fails', () => {
  const request = { route: 'GET /', host: 'api:80', ms: 10, failure: STATUS_500 };

  test('is linked to its failed call, and shows the error of that call', () => {
    const { lastFailures } = new Process().serve({ ...request, callFailure: REFUSED });
    expect(lastFailures).toMatchObject({ class: 'connect', via: 'http://api:80', error: 'Error: refused' });
  });

  test('is not linked to a failed call if the route has just succeeded in spite of that target', () => {
    const process = new Process().serve({ ...request, callFailure: REFUSED, failure: undefined });
    expect(process.serve({ ...request, callFailure: REFUSED }).lastFailures).toMatchObject({ via: '' });
  });

  test('by a bug is not linked to a call that could not connect', () => {
    const failure: Failure = { class: 'bug', code: '500', error: 'TypeError: x' };
    expect(new Process().serve({ ...request, callFailure: REFUSED, failure }).lastFailures).toMatchObject({ via: '' });
  });

  test('by a timeout is linked to the call for which it has waited', () => {
    const failure: Failure = { class: 'timeout', code: '504' };
    expect(new Process().serve({ ...request, failure }).lastFailures).toMatchObject({ via: 'http://api:80' });
  });

  test('claims that no call was at fault only if the shell knows the calls of each request', () => {
    expect(new Process().serve(request).lastFailures).toHaveProperty('via', '');
    expect(new Process(createPlainSight(false)).serve(request).lastFailures).not.toHaveProperty('via');
  });
});

test('the hash of a name is that of its bytes in UTF-8, as in the released agents', () => {
  const hashOfBytes = (text: string): number =>
    Buffer.from(text).reduce((hash, byte) => Math.imul(hash ^ byte, 0x01_00_01_93), 0x81_1c_9d_c5) >>> 1;
  const texts = fc.oneof(fc.string({ unit: 'binary' }), fc.constantFrom('%41', 'a\nb', '\ud800', 'Prüfung 🚀'));
  fc.assert(fc.property(texts, (text) => void expect(hashOf(text)).toBe(hashOfBytes(text))));
});
