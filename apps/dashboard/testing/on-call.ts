/** The silences and past problems of the scene `oncall`. */
import type { ClusterProblems, PastProblem, ProblemHistory, Silence } from '@muster/contracts';
import { CAUSES } from './causes.ts';

const [NOW, HOUR_MS, DAY_MS] = [Date.now(), 3_600_000, 86_400_000];
const NIGHT = DAY_MS * Math.ceil(NOW / DAY_MS) + 2 * HOUR_MS;

const made = (id: string, kind: string, by: string, reason: string, more: Partial<Silence>): Silence => ({
  id,
  kind,
  by,
  reason,
  createdAtUnixMs: NOW - 60_000,
  ...more,
});
const acknowledged = made('a', 'acknowledged', 'ada', 'failing over to the replica', { key: 'dependency/db:5432' });

export const ON_CALL: Partial<ClusterProblems> = {
  closed: CAUSES.closed,
  problems: CAUSES.problems.map((one) => (one.key === acknowledged.key ? { ...one, acknowledged } : one)),
  mutes: [{ key: 'service/mailer', untilUnixMs: NOW + DAY_MS, reason: 'muted by grace: being retired' }],
  silences: [
    acknowledged,
    made('b', 'expected', 'grace', 'sandboxes of <b>partners</b>', { hosts: '*.sandbox.example' }),
    made('c', 'maintenance', 'ada', 'the index is rebuilt', {
      key: 'service/search',
      schedule: { time: '02:00', timeZone: 'UTC' },
      window: { fromUnixMs: NIGHT, untilUnixMs: NIGHT + HOUR_MS / 2 },
    }),
  ],
};

const PAST: PastProblem[] = [
  ...CAUSES.closed.map((one) => ({ closedAtUnixMs: 0, ...one, wasSent: true, acknowledgedBy: 'ada' })),
  ...Array.from({ length: 24 }, (_, at): PastProblem => ({
    key: 'service/search',
    severity: 'warning',
    title: 'search is slow: its own code keeps the CPU busy',
    openedAtUnixMs: NIGHT - (at + 3) * DAY_MS,
    closedAtUnixMs: NIGHT - (at + 3) * DAY_MS + HOUR_MS / 5,
    wasSent: at > 3,
    ...(at <= 3 && { silencedAs: 'maintenance' }),
  })),
];

export function problemHistoryOf(wanted: string | null): ProblemHistory {
  const problems = PAST.filter(({ key }) => key === (wanted ?? key));
  const noisiest = Array.from(
    Map.groupBy(problems, ({ key }) => key),
    ([key, own]) => ({
      key,
      title: own[0]!.title,
      count: own.length,
      sentCount: own.filter(({ wasSent }) => wasSent).length,
      criticalCount: own.filter(({ severity }) => severity === 'critical').length,
      openMs: own.reduce((sum, one) => sum + one.closedAtUnixMs - one.openedAtUnixMs, 0),
    }),
  ).sort((a, b) => b.sentCount - a.sentCount);
  return { sinceUnixMs: NOW - 30 * DAY_MS, problems, omittedCount: 0, noisiest };
}
