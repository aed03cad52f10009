/** Words the causes that make Muster itself see less, or nothing at all. */
import type { Hindrance } from '@muster/contracts';
import { adviseOnHindrance, asSentence, formatHindrance, formatNames, formatSeconds, plain } from '@muster/explain';
import { joinSentences } from './phrases.js';
import type { Wording, Words } from './words.js';

type PlainWords = Omit<Words, 'timeline'>;

export const wordBus: Wording<'bus'> = ({ symptoms: [symptom] }) => ({
  title: `Muster's leading coordinator cannot reach ${symptom?.outage.isKafka ? 'Kafka' : 'the embedded bus'}`,
  reason: `${asSentence(symptom?.outage.detail || 'it has no connection')} Members are still monitored over their direct connections.`,
  advice: symptom?.outage.isKafka ? 'Check the Kafka brokers, and the network to them.' : 'Restart the embedded bus.',
});

export const wordWatchedKafka: Wording<'kafka'> = ({ symptoms: [symptom] }) => ({
  title: `Muster cannot monitor all consumer groups of Kafka "${plain(symptom?.outage.name ?? '')}"`,
  reason: asSentence(symptom?.outage.detail ?? ''),
  advice: "Check the brokers of that Kafka, and Muster's setting groups.kafka.",
});

const FOUND_LATER = 'Crashes are still detected within seconds. Other failures are detected later than usual.';
const BACKLOGS = {
  stalls: {
    title: 'Muster is lagging: the leading coordinator is overloaded',
    reason: `Its event loop is blocked repeatedly. ${FOUND_LATER}`,
    advice: 'Give that coordinator more CPU or a quieter machine, and check that its host is not swapping.',
  },
  bus: {
    title: 'Muster is lagging: heartbeats reach the leading coordinator late',
    reason: `It is connected to the bus, but heartbeats arrive seconds late or not at all. ${FOUND_LATER}`,
    advice: 'Check the load of the brokers, and of the coordinator.',
  },
};

export const wordBacklog: Wording<'backlog'> = ({ symptoms: [symptom] }) => BACKLOGS[symptom?.backlog.cause ?? 'bus'];

export const wordEntryPoint: Wording<'entry-point'> = ({ symptoms: [symptom] }) => {
  const outages = symptom?.outages ?? [];
  const hosts = formatNames([...new Set(outages.map(({ url }) => plain(url.replace(/^https?:\/\/|\/$/g, ''))))]);
  return {
    title: `Muster is unreachable at ${hosts}`,
    reason: `No heartbeats arrive from ${formatNames(outages.flatMap(({ nodeIds }) => nodeIds))}, and Muster cannot reach itself at that address either. This is not held against any member, so a failure behind that address may go unnoticed.`,
    advice: "Check the proxy or load balancer at that address, and Muster's gateways behind it.",
  };
};

export const wordUnwatched: Wording<'unwatched'> = ({ symptoms: [symptom] }) => {
  const { unwatchedMs = null, wasOrderly = false } = symptom?.restart ?? {};
  const duration = unwatchedMs === null ? 'an unknown time' : `about ${formatSeconds(unwatchedMs)}`;
  return {
    title: `Muster has restarted: nothing was watched for ${duration}`,
    reason: wasOrderly
      ? 'Its only coordinator had been stopped.'
      : 'It was killed, has crashed, or has lost its machine.',
    advice: wasOrderly
      ? 'Nothing, if the stop was planned. With three coordinators, Muster keeps watching while one is stopped.'
      : "Check why Muster exited, in the pod's events, the container's exit code or the system journal.",
  };
};

export const wordLostMajority = (seenBy: string, silentNodeIds: readonly string[]): PlainWords => ({
  title: `Muster has lost quorum: ${seenBy} cannot reach a majority of the coordinators`,
  reason: joinSentences(
    silentNodeIds.length > 0 && `It cannot reach ${formatNames(silentNodeIds)}.`,
    'Without a majority, no failure is detected and no other problem is reported. Requests are still routed to the last known members.',
  ),
  advice: 'Start the missing coordinators, or repair the network to them.',
});

export const wordStalledRaft = (nodeId: string): PlainWords => ({
  title: `${nodeId} is blocked, probably by its disk`,
  reason:
    'The process is running, but the thread that writes its Raft log is blocked. The other coordinators keep working if they have a majority.',
  advice: `Check the disk that holds the data folder of ${nodeId}.`,
});

export interface NotCounted {
  readonly nodeId: string;
  readonly hindrance: Hindrance;
  readonly mayFail: number;
}

export const wordNotCounted = ({ nodeId, hindrance, mayFail }: NotCounted): PlainWords & { impact: string } => ({
  title: `${nodeId} is running, but does not count towards Muster's quorum`,
  reason: `It ${formatHindrance(hindrance)}.`,
  impact: `Muster still works, ${formatOutlook(mayFail)}.`,
  advice: adviseOnHindrance(hindrance),
});

const formatOutlook = (mayFail: number): string =>
  mayFail > 0 ? `and ${mayFail} more may fail` : 'but one more failure would cost the coordinators their majority';
