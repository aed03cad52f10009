/** Words the causes that make Muster itself see less, or nothing at all. */
import { asSentence, formatNames, plain } from '@muster/explain';
import { joinSentences } from './phrases.js';
import type { Wording, Words } from './words.js';

type PlainWords = Omit<Words, 'timeline'>;

export const wordBus: Wording<'bus'> = ({ symptoms: [symptom] }) => ({
  title: `The leading coordinator cannot reach ${symptom?.outage.isKafka ? 'Kafka' : 'the embedded bus'}`,
  reason: `${asSentence(symptom?.outage.detail || 'it has no connection')} Members are still watched over their direct lanes.`,
  advice: symptom?.outage.isKafka ? 'Check the brokers, and the network to them.' : 'Start the bus again.',
});

export const wordWatchedKafka: Wording<'kafka'> = ({ symptoms: [symptom] }) => ({
  title: `Not all consumer groups of Kafka "${plain(symptom?.outage.name ?? '')}" can be watched`,
  reason: asSentence(symptom?.outage.detail ?? ''),
  advice: 'Check its brokers, and the setting groups.kafka.',
});

const FOUND_LATER = 'Crashes are still found within seconds. Other failures are found later than usual.';
const BACKLOGS = {
  stalls: {
    title: 'Muster is behind: the leading coordinator is overloaded',
    reason: `Its event loop stands still again and again. ${FOUND_LATER}`,
    advice: 'Give it more CPU or a quieter machine, and check that its host does not swap.',
  },
  bus: {
    title: 'Muster is behind: heartbeats reach the leading coordinator late',
    reason: `It is connected to the bus, but heartbeats arrive seconds late or not at all. ${FOUND_LATER}`,
    advice: 'Check the load of the brokers, and of the coordinator.',
  },
};

export const wordBacklog: Wording<'backlog'> = ({ symptoms: [symptom] }) => BACKLOGS[symptom?.backlog.cause ?? 'bus'];

export const wordLostMajority = (seenBy: string, silentNodeIds: readonly string[]): PlainWords => ({
  title: `${seenBy} has lost the majority of the coordinators`,
  reason: joinSentences(
    silentNodeIds.length > 0 && `It does not hear ${formatNames(silentNodeIds)}.`,
    'Without a majority, no failure is found and no other problem is told. Requests go on to the members that were known last.',
  ),
  advice: 'Start the missing coordinators, or repair the network to them.',
});

export const wordStalledRaft = (nodeId: string): PlainWords => ({
  title: `${nodeId} cannot take part in decisions: its disk probably hangs`,
  reason:
    'The process runs, but the thread that writes its log stands still. The other coordinators go on if they have a majority.',
  advice: `Check the disk that holds the data folder of ${nodeId}.`,
});
