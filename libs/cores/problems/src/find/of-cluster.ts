/** Problems that make Muster itself blind: no Kafka, overload, or no majority. */
import { asSentence, plain, formatNames } from '@muster/explain';
import { BUS_AWAY_MS } from '@muster/reports';
import { type Facts, type Finding, naming } from './facts.js';

export const MAJORITY_KEY = 'cluster/majority';
const NOBODY = { nodeIds: [], memberCount: 0 };

/** The bus is usually one of the watched Kafkas, so these are not listed beside it. */
export function ofKafka({ bus, kafkas, nowUnixMs, graceMs }: Facts, open: ReadonlySet<string>): Finding[] {
  const isDue = (key: string, sinceUnixMs: number, waitMs: number): boolean =>
    open.has(key) || nowUnixMs - sinceUnixMs >= waitMs;
  if (bus !== null)
    return isDue('cluster/bus', bus.sinceUnixMs, bus.wasUp ? BUS_AWAY_MS : graceMs)
      ? [
          {
            key: 'cluster/bus',
            kind: 'bus',
            severity: 'critical',
            title: `The leading coordinator cannot reach ${bus.isKafka ? 'Kafka' : 'the embedded bus'}`,
            reason: `${asSentence(bus.detail || 'it has no connection')} Members are still watched over their direct lanes.`,
            advice: bus.isKafka ? 'Check the brokers, and the network to them.' : 'Start the bus again.',
            ...NOBODY,
            openedAtUnixMs: bus.sinceUnixMs,
          },
        ]
      : [];
  return kafkas
    .filter(({ name, sinceUnixMs }) => isDue(`kafka/${name}`, sinceUnixMs, graceMs))
    .map(({ name, detail, sinceUnixMs }) => ({
      key: `kafka/${name}`,
      kind: 'kafka',
      severity: 'warning',
      title: `Not all consumer groups of Kafka "${plain(name)}" can be watched`,
      reason: asSentence(detail),
      advice: 'Check its brokers, and the setting groups.kafka.',
      kafka: name,
      ...NOBODY,
      openedAtUnixMs: sinceUnixMs,
    }));
}

const BACKLOGS = {
  stalls: {
    title: 'Muster is behind: the leading coordinator is overloaded',
    reason: 'Its event loop stands still again and again.',
    advice: 'Give it more CPU or a quieter machine, and check that its host does not swap.',
  },
  bus: {
    title: 'Muster is behind: heartbeats reach the leading coordinator late',
    reason: 'It is connected to the bus, but heartbeats arrive seconds late or not at all.',
    advice: 'Check the load of the brokers, and of the coordinator.',
  },
};

/** A bus that is away has its own problem, and reading resumes some time after its return. */
export function ofBacklog({ backlog, bus, nowUnixMs }: Facts, open: ReadonlySet<string>): Finding[] {
  if (!backlog || (backlog.cause === 'bus' && (bus !== null || open.has('cluster/bus')))) return [];
  const text = BACKLOGS[backlog.cause];
  return [
    {
      key: 'cluster/behind',
      kind: 'degraded',
      severity: 'warning',
      ...text,
      reason: `${text.reason} Crashes are still found within seconds. Other failures are found later than usual.`,
      ...NOBODY,
      openedAtUnixMs: Math.round(nowUnixMs - backlog.forMs),
    },
  ];
}

/** `seenBy` may be the only coordinator that is cut off, so the text describes only its own view. */
export const majorityLost = (seenBy: string, silent: readonly string[], sinceUnixMs: number): Finding => ({
  key: MAJORITY_KEY,
  kind: 'majority',
  severity: 'critical',
  title: `${seenBy} has lost the majority of the coordinators`,
  reason: `${silent.length === 0 ? '' : `It does not hear ${formatNames(silent)}. `}Without a majority, no failure is found and no other problem is told. Requests go on to the members that were known last.`,
  advice: 'Start the missing coordinators, or repair the network to them.',
  ...naming(silent),
  openedAtUnixMs: sinceUnixMs,
});

/** The coordinator has lost the majority because its own Raft thread stands still. */
export const raftStalled = (nodeId: string, sinceUnixMs: number): Finding => ({
  ...majorityLost(nodeId, [nodeId], sinceUnixMs),
  title: `${nodeId} cannot take part in decisions: its disk probably hangs`,
  reason:
    'The process runs, but the thread that writes its log stands still. The other coordinators go on if they have a majority.',
  advice: `Check the disk that holds the data folder of ${nodeId}.`,
});
