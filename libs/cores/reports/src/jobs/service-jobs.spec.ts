/**
 * Plays generated schedules on virtual time. `MUSTER_RUNS` sets how many.
 *
 * @slow
 */
import type { JobReport } from '@muster/contracts';
import fc from 'fast-check';
import { ServiceJobs } from './service-jobs.js';

const [SECOND, MINUTE, HOUR, DAY] = [1000, 60_000, 3_600_000, 86_400_000];
/** A Monday. */
const T0 = Date.UTC(2027, 2, 1);
const NAME = 'job Invoices.send';

/** Returns the first time of a run after the given time. */
type Calendar = (afterUnixMs: number) => number;

interface Plan {
  readonly everyMs: number;
  readonly offsetMs?: number;
  readonly isOnWeekdays?: boolean;
  readonly isInOfficeHours?: boolean;
  /** The local clocks move by `byMs` at 01:00 UTC on this day. */
  readonly shift?: { readonly day: number; readonly byMs: number };
}

function createCalendar({ everyMs, offsetMs = 0, isOnWeekdays, isInOfficeHours, shift }: Plan): Calendar {
  const toUnixMs = (localMs: number): number =>
    T0 + localMs - (shift && localMs >= shift.day * DAY + HOUR ? shift.byMs : 0);
  const isActive = (localMs: number): boolean => {
    const isOfficeHour = localMs % DAY >= 9 * HOUR && localMs % DAY < 17 * HOUR;
    return (!isOnWeekdays || Math.floor(localMs / DAY) % 7 < 5) && (!isInOfficeHours || isOfficeHour);
  };
  return (afterUnixMs) => {
    const earliestMs = afterUnixMs - T0 - (shift ? HOUR : 0);
    let localMs = Math.floor(earliestMs / everyMs) * everyMs + (offsetMs % everyMs);
    while (toUnixMs(localMs) <= afterUnixMs || !isActive(localMs)) localMs += everyMs;
    return toUnixMs(localMs);
  };
}

/** Plays a service whose first member runs the job. Its second member, if any, only declares it. */
class Service {
  jobs = new ServiceJobs();
  nowUnixMs = T0;
  warnings = 0;
  isStopped = false;
  isUp = true;
  isHeard = true;
  hasJob = true;
  hasIdleMember = false;
  tookMs = 0;
  private process = { atUnixMs: T0, runs: 0, startedAtUnixMs: 0 };
  private dueAtUnixMs: number;
  private nextAtUnixMs: number;
  private readonly idleDueAtUnixMs: number;
  private wasMissed = false;

  constructor(
    private readonly calendar: Calendar,
    private readonly isDeclared = true,
    private readonly jitterMs = 0,
  ) {
    this.idleDueAtUnixMs = this.dueAtUnixMs = this.nextAtUnixMs = calendar(T0);
  }

  get isMissed(): boolean {
    return this.jobs.listMissed(this.nowUnixMs).length > 0;
  }

  restart(): void {
    this.process = { atUnixMs: this.nowUnixMs, runs: 0, startedAtUnixMs: 0 };
    this.dueAtUnixMs = this.nextAtUnixMs;
  }

  restartMuster(): void {
    const stored = JSON.parse(JSON.stringify(this.jobs.stored ?? []));
    (this.jobs = new ServiceJobs()).restore(stored);
  }

  run(ms: number, stepMs = 40 * SECOND): void {
    for (const untilUnixMs = this.nowUnixMs + ms; this.nowUnixMs < untilUnixMs;) {
      this.nowUnixMs += stepMs;
      this.startRuns();
      if (this.isUp && this.isHeard) this.sendBeats();
      if (this.isMissed && !this.wasMissed) this.warnings += 1;
      this.wasMissed = this.isMissed;
    }
  }

  private startRuns(): void {
    for (;;) {
      const startUnixMs = this.nextAtUnixMs + Math.abs(Math.sin(this.nextAtUnixMs)) * this.jitterMs;
      if (startUnixMs > this.nowUnixMs) return;
      const isSkipped = this.isStopped || !this.isUp;
      this.nextAtUnixMs = this.calendar(this.nextAtUnixMs + (isSkipped ? 0 : this.tookMs));
      if (isSkipped) continue;
      this.process = { ...this.process, runs: this.process.runs + 1, startedAtUnixMs: startUnixMs };
      this.dueAtUnixMs = this.nextAtUnixMs;
    }
  }

  private sendBeats(): void {
    const { nowUnixMs, process, tookMs } = this;
    const startedMs = nowUnixMs - process.startedAtUnixMs;
    const isRunning = startedMs < tookMs;
    const describe = (dueAtUnixMs: number): JobReport['schedule'] =>
      this.isDeclared
        ? { dueInMs: dueAtUnixMs - nowUnixMs, nextInMs: Math.max(0, this.nextAtUnixMs - nowUnixMs) }
        : undefined;
    const ended = isRunning ? undefined : { agoMs: startedMs - tookMs, tookMs, isFailed: false };
    const own: JobReport = {
      of: NAME,
      ageMs: nowUnixMs - process.atUnixMs,
      runs: process.runs,
      ...(process.runs > 0 && { startedMs, isRunning, ended }),
      schedule: describe(isRunning ? process.startedAtUnixMs + SECOND : this.dueAtUnixMs),
    };
    const idle: JobReport = { of: NAME, ageMs: nowUnixMs - T0, runs: 0, schedule: describe(this.idleDueAtUnixMs) };
    for (const report of this.hasIdleMember ? [idle, own] : [own])
      this.jobs.takeBeat(this.hasJob ? [report] : [], true, nowUnixMs);
  }
}

const MISHAPS = {
  restart: (service: Service) => service.restart(),
  outage(service: Service, ms: number) {
    service.isUp = false;
    service.run(ms);
    service.isUp = true;
    service.restart();
  },
  musterRestart: (service: Service) => service.restartMuster(),
  musterOutage(service: Service, ms: number) {
    service.isHeard = false;
    service.run(ms);
    service.restart();
    service.isHeard = true;
    service.restartMuster();
  },
};
const mishaps = fc.array(
  fc.record({
    kind: fc.constantFrom(...(Object.keys(MISHAPS) as (keyof typeof MISHAPS)[])),
    ms: fc.integer({ min: 2 * MINUTE, max: 3 * HOUR }),
  }),
  { maxLength: 4 },
);
const shift = fc.record({ day: fc.integer({ min: 1, max: 24 }), byMs: fc.constantFrom(HOUR, -HOUR) });
const offsetMs = fc.nat(7 * 24 * 60).map((minutes) => minutes * MINUTE);
const frequent = fc.record({ everyMs: fc.constantFrom(SECOND, 7 * SECOND, MINUTE, 10 * MINUTE, HOUR), offsetMs });
const rare = fc.oneof(
  fc.record({ everyMs: fc.constantFrom(2 * HOUR, 6 * HOUR, DAY), offsetMs, shift, isOnWeekdays: fc.boolean() }),
  fc.record({ everyMs: fc.constantFrom(5 * HOUR, 3 * DAY), offsetMs }),
  fc.record({ everyMs: fc.constant(7 * DAY), offsetMs, shift }),
  fc.record({
    everyMs: fc.constantFrom(15 * MINUTE, HOUR),
    offsetMs,
    shift,
    isOnWeekdays: fc.boolean(),
    isInOfficeHours: fc.constant(true),
  }),
);
const RUNS = { numRuns: Number(process.env['MUSTER_RUNS'] ?? 12) };

function expectOneWarningUntilItRuns(service: Service, withinMs: number): void {
  service.isStopped = true;
  service.run(withinMs);
  expect(service.warnings).toBe(1);
  for (const mishap of Object.values(MISHAPS)) {
    mishap(service, HOUR);
    service.run(HOUR);
    expect(service.isMissed).toBe(true);
  }
  service.isStopped = false;
  service.run(withinMs);
  expect([service.warnings, service.isMissed]).toEqual([1, false]);
}

test('a declared job warns never while it keeps its schedule, and once when it stops', () => {
  fc.assert(
    fc.property(fc.oneof(frequent, rare), mishaps, fc.boolean(), (plan: Plan, events, hasIdleMember) => {
      const calendar = createCalendar(plan);
      const service = Object.assign(new Service(calendar), { hasIdleMember });
      const roundMs = plan.isInOfficeHours || plan.isOnWeekdays ? 3 * DAY : plan.everyMs + 2 * HOUR;
      for (const { kind, ms } of events) {
        service.run(roundMs / 2);
        MISHAPS[kind](service, ms);
      }
      service.run(2 * roundMs);
      expect(service.warnings).toBe(0);
      expectOneWarningUntilItRuns(service, roundMs + HOUR);
    }),
    RUNS,
  );
});

test('a frequent job without a declared schedule is learned within a day', () => {
  fc.assert(
    fc.property(frequent, fc.boolean(), (plan, hasJitter) => {
      const service = new Service(createCalendar(plan), false, hasJitter ? plan.everyMs / 10 : 0);
      service.run(DAY, 5 * SECOND);
      expect(service.warnings).toBe(0);
      expectOneWarningUntilItRuns(service, 2 * plan.everyMs + 10 * MINUTE);
    }),
    RUNS,
  );
});

test('a rare job without a declared schedule keeps nights and weekends silent, and warns once when it stops', () => {
  fc.assert(
    fc.property(rare, mishaps, fc.boolean(), (plan: Plan, events, hasJitter) => {
      const service = new Service(
        createCalendar(plan),
        false,
        hasJitter ? Math.min(10 * MINUTE, plan.everyMs / 10) : 0,
      );
      // Until its first night, a job of office hours cannot be told from one that runs all day.
      service.run(DAY + 12 * HOUR);
      if (plan.isInOfficeHours) service.warnings = 0;
      service.run(21 * DAY, MINUTE);
      for (const { kind, ms } of events) {
        service.run(DAY / 2, MINUTE);
        MISHAPS[kind](service, ms);
      }
      service.run(DAY, MINUTE);
      expect(service.warnings).toBe(0);
      expectOneWarningUntilItRuns(service, Math.max(4 * DAY, 2 * plan.everyMs + DAY));
    }),
    RUNS,
  );
});

test('a job that runs on demand never warns', () => {
  const meanMs = fc.constantFrom(MINUTE, 20 * MINUTE, 3 * HOUR, DAY, 4 * DAY);
  fc.assert(
    fc.property(meanMs, fc.integer({ min: 1, max: 2 ** 30 }), (ms, seed) => {
      let state = seed;
      const draw = (): number => (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647;
      const service = new Service((afterUnixMs) => afterUnixMs + SECOND - ms * Math.log(draw()), false);
      service.run(ms < HOUR ? 3 * DAY : 25 * DAY, MINUTE);
      service.isStopped = true;
      service.run(8 * DAY, MINUTE);
      expect(service.warnings).toBe(0);
    }),
    RUNS,
  );
});

describe('a job that runs each night at three', () => {
  const NIGHT = T0 + DAY + 3 * HOUR;
  /** Returns the service ten minutes before the second run. */
  function createNightly(): Service {
    const service = new Service(createCalendar({ everyMs: DAY, offsetMs: 3 * HOUR }));
    service.run(NIGHT - 10 * MINUTE - T0, 10 * SECOND);
    return service;
  }

  test('is missed a quarter of an hour after its time, also if only a new process has it', () => {
    const service = createNightly();
    service.restart();
    service.isStopped = true;
    service.run(24 * MINUTE);
    expect(service.isMissed).toBe(false);
    service.run(2 * MINUTE);
    expect(service.jobs.listMissed(service.nowUnixMs)).toMatchObject([
      { name: NAME, startedAtUnixMs: NIGHT - DAY, dueAtUnixMs: NIGHT, share: 1 },
    ]);
  });

  test('is missed if its time falls into a quick restart, which is no problem of its own', () => {
    const service = createNightly();
    service.run(10 * MINUTE - 20 * SECOND, 10 * SECOND);
    MISHAPS.outage(service, 40 * SECOND);
    service.run(MINUTE, 10 * SECOND);
    service.run(HOUR);
    expect(service.warnings).toBe(1);
  });

  test.each([true, false])('is judged after an outage of Muster by its process; stopped: %s', (isStopped) => {
    const service = Object.assign(createNightly(), { isStopped, isHeard: false, hasIdleMember: true });
    service.run(HOUR);
    service.restartMuster();
    service.isHeard = true;
    service.run(2 * MINUTE);
    expect(service.isMissed).toBe(isStopped);
  });

  test('is not missed during a run that takes two days', () => {
    const service = createNightly();
    service.run(10 * MINUTE - 10 * SECOND, 10 * SECOND);
    service.restart();
    service.tookMs = 2 * DAY;
    service.run(DAY + HOUR);
    expect(service.jobs.list()).toMatchObject([{ isRunning: true }]);
    service.run(2 * DAY);
    expect(service.warnings).toBe(0);
  });

  test.each([0, 1])('is no longer listed or missed once a release removes it, after %i warnings', (warnings) => {
    const service = Object.assign(createNightly(), { isStopped: true });
    service.run(warnings * HOUR);
    service.hasJob = false;
    service.run(2 * DAY);
    expect([service.warnings, service.isMissed, service.jobs.list()]).toEqual([warnings, false, []]);
  });
});

test.each([true, false])('an hourly job of 10 s that hangs warns once; declared: %s', (isDeclared) => {
  const service = new Service(createCalendar({ everyMs: HOUR }), isDeclared);
  service.tookMs = 10 * SECOND;
  service.run(5 * HOUR);
  Object.assign(service, { tookMs: 3 * DAY, isStopped: true });
  service.run(14 * MINUTE);
  expect(service.warnings).toBe(0);
  service.run(DAY);
  expect(service.warnings).toBe(1);
  expect(service.jobs.listMissed(service.nowUnixMs)).toMatchObject([{ longestRunMs: 10 * SECOND }]);
});

test('a job that stops itself after a few runs at the start is not missed', () => {
  const service = new Service(createCalendar({ everyMs: SECOND }));
  service.run(20 * SECOND, SECOND);
  service.isStopped = true;
  service.run(HOUR);
  expect(service.warnings).toBe(0);
});

test('the runs of a program are judged without any member', () => {
  const jobs = new ServiceJobs();
  const run = { of: NAME, ageMs: 0, runs: 1, startedMs: 0 };
  let job = jobs.take(run, T0);
  for (let nowUnixMs = T0; nowUnixMs < T0 + 7 * HOUR; nowUnixMs += MINUTE) {
    const isDue = nowUnixMs <= T0 + 6 * HOUR && (nowUnixMs - T0) % (10 * MINUTE) === 0;
    if (isDue) job = jobs.take(run, nowUnixMs);
    job?.judge(nowUnixMs);
  }
  expect(jobs.listMissed(T0 + 7 * HOUR)).toMatchObject([{ dueAtUnixMs: T0 + 6 * HOUR + 10 * MINUTE }]);
});
