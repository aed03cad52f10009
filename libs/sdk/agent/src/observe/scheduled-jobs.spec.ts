import { JOB_REPORTS_MAX, jobReportSchema, JOBS_MAX } from '@muster/contracts';
import { type Schedule, type ScheduledJob, ScheduledJobs } from './scheduled-jobs.js';

let nowMs = 0;
let jobs: ScheduledJobs;
beforeEach(() => {
  nowMs = 0;
  jobs = new ScheduledJobs(() => nowMs);
});

const EACH_MINUTE = { measureNextInMs: () => 60_000 - (nowMs % 60_000) };

function declare(schedule: Schedule | undefined, name = 'job A.b'): ScheduledJob | undefined {
  const job = jobs.declare(name);
  if (job !== undefined) job.findSchedule = () => schedule;
  return job;
}

function takeAt(atMs: number) {
  nowMs = atMs;
  return jobs.take((name) => name).map((report) => jobReportSchema.parse(report));
}

test.each([EACH_MINUTE, { everyMs: 60_000 }])(
  'a run whose time has come is reported as due until the job starts',
  (schedule) => {
    const job = declare(schedule);
    expect(takeAt(0)).toMatchObject([{ runs: 0, schedule: { dueInMs: 60_000 } }]);
    expect(takeAt(130_000)).toMatchObject([{ schedule: { dueInMs: -70_000, nextInMs: 50_000 } }]);
    nowMs = 180_000;
    job?.begin()(true);
    expect(takeAt(190_000)).toMatchObject([
      { runs: 1, startedMs: 10_000, ended: { isFailed: true }, schedule: { dueInMs: 50_000 } },
    ]);
  },
);

test('a scheduler that skips an hour is due after the longest pause of its expression', () => {
  const job = declare({ measureNextInMs: () => 3_660_000 - nowMs, pauseMsMax: 60_000 });
  takeAt(0);
  nowMs = 60_000;
  job?.begin()(false);
  expect(takeAt(200_000)).toMatchObject([{ schedule: { dueInMs: -80_000 } }]);
});

test('a run that starts a moment early counts for its scheduled time, which is then no longer due', () => {
  const job = declare(EACH_MINUTE);
  takeAt(58_000);
  nowMs = 59_998;
  job?.begin()(false);
  expect(takeAt(59_999)).toMatchObject([{ runs: 1 }]);
  expect(takeAt(70_000)).toMatchObject([{ schedule: { dueInMs: 50_000 } }]);
});

test('scheduled times that pass during a run are not reported as due after that run', () => {
  const end = declare(EACH_MINUTE)?.begin();
  takeAt(5000);
  expect(takeAt(200_000)).toMatchObject([{ isRunning: true }]);
  end?.(false);
  expect(takeAt(210_000)).toMatchObject([{ ended: { tookMs: 200_000 }, schedule: { dueInMs: 30_000 } }]);
});

test('a job that is switched off is not reported, and one whose scheduler throws has no schedule', () => {
  declare(undefined, 'job Off.off');
  declare({ measureNextInMs: () => JSON.parse('{') });
  expect(takeAt(0)).toEqual([{ of: 'job A.b', ageMs: 0, runs: 0 }]);
});

test('many jobs are reported in turns, up to the limit', () => {
  for (let index = 0; index < 2 * JOBS_MAX; index++) declare(EACH_MINUTE, `job A.b${index}`);
  const beats = Array.from({ length: Math.ceil(JOBS_MAX / JOB_REPORTS_MAX) }, (_, second) => takeAt(1000 * second));
  expect(beats[0]).toHaveLength(JOB_REPORTS_MAX);
  expect(new Set(beats.flat().map(({ of }) => of)).size).toBe(JOBS_MAX);
});
