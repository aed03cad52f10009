import type { RunReport } from '@muster/contracts';
import { RelayedRuns } from './relayed-runs.js';
import { ServicePrograms } from './service-programs.js';

const VIA = 'https://muster.example/';

interface Story {
  /** In seconds: from when until when the proxy is down, and when the process ends. */
  readonly outage: readonly [number, number];
  readonly endsAt: number;
  readonly end: 'well' | 'badly' | 'by a kill';
}

/** Plays five minutes, and returns whether the job has counted as failed at any time. */
function hasFailed({ outage: [from, until], endsAt, end }: Story): boolean {
  const [relayed, programs] = [new RelayedRuns(), new ServicePrograms()];
  let wasFailed = false;
  for (let second = 1; second < 300; second++) {
    const nowMs = 1000 * second;
    const isUp = second < from || second >= until;
    const run = { job: 'export', evidence: 'declared', ageMs: nowMs } as const;
    const sender = { nodeId: 'export-1', service: 'export', incarnation: 1, run };
    const reports: RunReport[] = [];
    if (second < endsAt && second % 5 === 1) reports.push({ ...sender, state: 'running', tags: { 'muster-via': VIA } });
    if (second === endsAt && end !== 'by a kill')
      reports.push({ ...sender, state: 'ended', ending: { cause: 'exit', code: end === 'well' ? 0 : 1 } });
    const arrived = isUp ? reports : [];
    for (const report of arrived) relayed.take(report, nowMs);
    for (const report of [...arrived, ...relayed.standIn(nowMs)]) programs.take(report, nowMs, nowMs);
    for (const url of relayed.urls) relayed.checked(url, isUp, nowMs);
    programs.judge(nowMs);
    wasFailed ||= programs.listFailed(nowMs).length > 0;
  }
  expect(relayed.urls).toEqual([]);
  return wasFailed;
}

test.each<Story & { isFailed: boolean }>([
  { outage: [20, 120], endsAt: 200, end: 'well', isFailed: false },
  { outage: [20, 23], endsAt: 21, end: 'well', isFailed: false },
  { outage: [20, 120], endsAt: 200, end: 'badly', isFailed: true },
  { outage: [20, 120], endsAt: 200, end: 'by a kill', isFailed: true },
  { outage: [0, 0], endsAt: 50, end: 'by a kill', isFailed: true },
])('with the proxy down for $outage, a run that ends $end at $endsAt s has failed: $isFailed', (story) => {
  expect(hasFailed(story)).toBe(story.isFailed);
});
