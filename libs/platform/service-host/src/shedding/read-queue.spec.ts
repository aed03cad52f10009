import { FEW_READS, FLOW_READS_MAX, ReadQueue, READS_MAX } from './read-queue.js';

/** An event loop on virtual time, in which serving a read takes time. */
class Loop {
  nowMs = 0;
  immediates: (() => void)[] = [];
  readonly ends: { flow: string; end: string; waitedMs: number }[] = [];
  readonly queue = new ReadQueue({ nowMs: () => this.nowMs, immediately: (run) => this.immediates.push(run) });

  add(count: number, { flow = 'flood', costMs = 10, isAbandoned = false } = {}): void {
    const fromMs = this.nowMs;
    const shed = (end: string): void => void this.ends.push({ flow, end, waitedMs: this.nowMs - fromMs });
    const serve = (): void => {
      shed('served');
      this.nowMs += costMs;
    };
    for (let at = 0; at < count; at++) this.queue.add({ flow, isAbandoned: () => isAbandoned, serve, shed });
  }

  /** Returns how long it took. */
  turn(): number {
    const fromMs = this.nowMs;
    for (const run of this.immediates.splice(0)) run();
    return this.nowMs - fromMs;
  }

  finish(): void {
    while (this.immediates.length > 0) this.turn();
  }

  waits(end: string, flow = 'flood'): number[] {
    return this.ends.filter((one) => one.end === end && one.flow === flow).map(({ waitedMs }) => waitedMs);
  }
}

let loop: Loop;
beforeEach(() => void (loop = new Loop()));

test('a lone read is served in the turn of its arrival, and leaves nothing scheduled', () => {
  loop.queue.accepted();
  loop.add(1);
  loop.turn();
  expect(loop.waits('served')).toEqual([0]);
  expect(loop.immediates).toEqual([]);
});

test('reads take one slice of a turn, however many wait', () => {
  loop.add(200, { costMs: 2 });
  expect([loop.turn(), loop.turn(), loop.turn()]).toEqual([2, 10, 10]);
});

test('at ten times the capacity, as many are served as ever, none waits over a second, and another caller hardly waits', () => {
  while (loop.nowMs < 10_000) {
    loop.add(10, { costMs: 25 });
    loop.add(3, { flow: 'modest', costMs: 0 });
    loop.turn();
  }
  expect(loop.waits('served')).toHaveLength(400);
  expect(loop.waits('expired').length).toBeGreaterThan(3000);
  expect(Math.max(...loop.ends.map(({ waitedMs }) => waitedMs))).toBe(1000);
  loop.finish();
  expect(loop.waits('served', 'modest')).toHaveLength(1200);
  expect(Math.max(...loop.waits('served', 'modest'))).toBeLessThanOrEqual(50);
});

test('a few reads are all served, however slow the machine is', () => {
  loop.add(FEW_READS, { costMs: 3000 });
  loop.finish();
  expect(loop.waits('served')).toHaveLength(FEW_READS);
});

test('a pause of the process expires nothing', () => {
  loop.add(300, { costMs: 1 });
  loop.nowMs += 60_000;
  loop.finish();
  expect(loop.waits('served')).toHaveLength(300);
});

test('a read whose caller has left is not served', () => {
  loop.add(2, { isAbandoned: true });
  loop.add(1);
  loop.finish();
  expect(loop.ends.map(({ end }) => end)).toEqual(['abandoned', 'abandoned', 'served']);
});

test('a flow and the queue have a limit, and floods leave room for a modest caller', () => {
  loop.add(FLOW_READS_MAX + 1);
  expect(loop.waits('full')).toEqual([0]);
  for (let at = 0; at < 20; at++) loop.add(FLOW_READS_MAX, { flow: `flood ${at}` });
  loop.add(FEW_READS, { flow: 'modest' });
  expect(loop.waits('full', 'modest')).toEqual([]);
  for (let at = 0; at < READS_MAX; at++) loop.add(1, { flow: `caller ${at}` });
  expect(loop.queue.length).toBe(READS_MAX);
});

test('waiting connections are accepted before the next slice, but do not starve reads', () => {
  loop.add(10);
  loop.turn();
  const turnsMs = Array.from({ length: 4 }, () => {
    loop.nowMs += 10;
    loop.queue.accepted();
    return loop.turn();
  });
  expect(turnsMs).toEqual([0, 0, 10, 0]);
  expect(loop.turn()).toBe(10);
});
