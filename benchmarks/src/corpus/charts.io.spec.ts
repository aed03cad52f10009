/** The charts of recorded faults agree with their messages. */
import { join } from 'node:path';
import { attributed, PerformanceHistory, performanceOfProblem, TimeSeries } from '@muster/charts';
import type { Performance } from '@muster/contracts';
import type { Line, Watched } from '@muster/problems';
import { Reports } from '@muster/reports';
import { RECORDINGS, Runs } from './runs.js';

const runs = new Runs(join(RECORDINGS, 'current'));

/** As a coordinator has it at that time after the first message. */
function chartOf(name: string, afterMs = 0): Performance['lines'] {
  const lines: Line[] = [];
  const { atUnixMs, problems } = runs.replay(name, (line) => (lines.push(line), line))[0]!;
  const history = new PerformanceHistory(new TimeSeries({ compress: (text) => Buffer.from(text), decompress: String }));
  const reports = new Reports();
  const members: Watched[] = [];
  let tick = lines.find((line) => line.kind === 'tick')!;
  let tickCount = 0;
  reports.baselines.listeners.push((one, beat) => history.take(attributed(one, beat), beat, tick.nowUnixMs));
  for (const line of lines) {
    if (line.kind === 'beat') reports.takeBeat(line.beat, line.nowMs);
    if (line.kind !== 'tick') continue;
    tick = line;
    for (const [at, member] of tick.members) members[at] = member;
    history.tick(tick.nowUnixMs);
    if (tickCount++ % 5 === 0) history.sample(members, reports.view(tick.nowMs), tick.nowUnixMs);
    if (tick.nowUnixMs >= atUnixMs + afterMs) break;
  }
  const query = performanceOfProblem(problems[0]!, {
    history,
    members,
    reports: reports.view(tick.nowMs),
    nowUnixMs: tick.nowUnixMs,
  });
  for (;;) {
    const { done, value } = query.next();
    if (done) return value.lines;
  }
}

const latestOf = (line: (number | null)[] = []): number => line.findLast((one) => one !== null) ?? 0;

test.each([
  ['unleash/database-frozen', 'waiting', 50],
  ['next/table-locked', 'waiting', 1],
  ['next/pool-leak', 'waiting', 1],
  ['nest-tcp/handler-hangs', 'waiting', 1],
  ['vendure/database-slow', 'meanMs', 300],
  ['next/database-stopped', 'failedShare', 0.5],
] as const)('when the message of %s is sent, %s ends at %d or more', (name, line, least) => {
  expect(latestOf(chartOf(name)[line])).toBeGreaterThanOrEqual(least);
});

test.each([
  ['next/pool-leak', 'poolMs', 25_000],
  ['next/pool-held', 'poolMs', 0],
  ['next/more-queries', 'callsMs', 0],
  ['unleash/member-starved', 'eventLoopMs', 0],
  ['vendure/cpu-limit', 'eventLoopMs', 0],
] as const)('most time of %s is drawn as %s', (name, line, afterMs) => {
  const lines = chartOf(name, afterMs);
  expect(latestOf(lines[line]) / latestOf(lines.meanMs)).toBeGreaterThan(0.6);
});
