/** What makes Muster itself see less, or nothing. */
import { asSentence, formatNames, plain } from '@muster/explain';
import { MAJORITY_KEY } from '../input/facts.js';
import type { CauseOf } from '../links/cause.js';
import { severityOf } from '../severity/severity.js';
import { type Finding, named, type Row } from './description.js';
import { impactOf } from './impact.js';

export const bus: Row<CauseOf<'bus'>> = ({ symptoms: [symptom] }) => ({
  kind: 'bus',
  title: `The leading coordinator cannot reach ${symptom?.outage.isKafka ? 'Kafka' : 'the embedded bus'}`,
  reason: `${asSentence(symptom?.outage.detail || 'it has no connection')} Members are still watched over their direct lanes.`,
  advice: symptom?.outage.isKafka ? 'Check the brokers, and the network to them.' : 'Start the bus again.',
});

export const kafka: Row<CauseOf<'kafka'>> = ({ symptoms: [symptom] }) => ({
  kind: 'kafka',
  title: `Not all consumer groups of Kafka "${plain(symptom?.outage.name ?? '')}" can be watched`,
  reason: asSentence(symptom?.outage.detail ?? ''),
  advice: 'Check its brokers, and the setting groups.kafka.',
  kafka: symptom?.outage.name,
});

const LATER = 'Crashes are still found within seconds. Other failures are found later than usual.';
const BACKLOGS = {
  stalls: {
    title: 'Muster is behind: the leading coordinator is overloaded',
    reason: `Its event loop stands still again and again. ${LATER}`,
    advice: 'Give it more CPU or a quieter machine, and check that its host does not swap.',
  },
  bus: {
    title: 'Muster is behind: heartbeats reach the leading coordinator late',
    reason: `It is connected to the bus, but heartbeats arrive seconds late or not at all. ${LATER}`,
    advice: 'Check the load of the brokers, and of the coordinator.',
  },
};

export const backlog: Row<CauseOf<'backlog'>> = ({ symptoms: [symptom] }) => ({
  kind: 'degraded',
  ...BACKLOGS[symptom?.backlog.cause ?? 'bus'],
});

const BLIND = { kind: 'blind', key: MAJORITY_KEY } as const;

/** Without a majority nobody diagnoses. `seenBy` may be the only coordinator that is cut off, so this is only its view. */
export const majorityLost = (seenBy: string, silent: readonly string[], sinceUnixMs: number): Finding => ({
  key: MAJORITY_KEY,
  kind: 'majority',
  severity: severityOf(BLIND),
  title: `${seenBy} has lost the majority of the coordinators`,
  reason: `${silent.length === 0 ? '' : `It does not hear ${formatNames(silent)}. `}Without a majority, no failure is found and no other problem is told. Requests go on to the members that were known last.`,
  impact: impactOf(BLIND),
  advice: 'Start the missing coordinators, or repair the network to them.',
  ...named(silent.map((nodeId) => ({ nodeId }))),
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
