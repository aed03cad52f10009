/** Judges the causes that lie in consumer groups, in the Kafka that holds them, and in jobs under a lease. */
import { listCallingServices } from '@muster/reports';
import type { Fault } from '../input/fault.js';
import type { GroupSymptom, JobSymptom, UnheldSymptom } from '../symptoms/symptom.js';
import { blameDestinations, blameGroup, blameService } from './suspects.js';
import type { Judge } from './verdict.js';

function findGroupFault({ condition, group }: GroupSymptom): Fault {
  if (condition === 'overtaken') return 'records-lost';
  if (condition === 'unowned') return 'group-unowned';
  return group.reasons?.[0]?.reasonFacts?.kind === 'outlasting' ? 'evicted' : 'consumer-stuck';
}

export const judgeGroup: Judge<'group'> = ({ symptoms }) => {
  const symptom = symptoms[0] as GroupSymptom;
  const { group, kafka, reasons = [] } = symptom.group;
  return {
    kind: symptom.condition === 'overtaken' ? 'overtaken' : 'stuck',
    fault: findGroupFault(symptom),
    suspect: blameGroup(group),
    group,
    kafka: kafka ?? undefined,
    members: reasons.flatMap(({ nodeId }) => (nodeId === null ? [] : { nodeId })),
  };
};

/** The members are well, so none is named. The problem would otherwise grow when their service is scaled up. */
export const judgeUnheld: Judge<'unheld'> = ({ symptoms }) => {
  const { gap, reader } = symptoms[0] as UnheldSymptom;
  const { group } = gap;
  return { kind: 'failing', fault: 'partitions-unheld', suspect: blameGroup(group), group, service: reader.name };
};

/** Without a former reader, the problem goes to the sender, whose team knows who should answer. */
export const judgeUnread: Judge<'unread'> = ({ destinations, target, receiver }) => {
  const senders = listCallingServices(target.failing);
  return {
    kind: 'failing',
    fault: 'no-subscriber',
    suspect: receiver ? blameService(receiver.name) : blameDestinations(destinations),
    service: receiver?.name ?? (senders.length === 1 ? senders[0] : undefined),
    members: receiver ? [] : target.failing.map(({ from }) => from),
  };
};

export const judgeWatchedKafka: Judge<'kafka'> = ({ symptoms: [symptom] }) => ({
  kind: 'kafka',
  fault: undefined,
  kafka: symptom?.outage.name,
});

/** A script is a job whose runs are processes of their own, so no member holds its lease. */
export const isScript = ({ job }: JobSymptom): boolean => !('holder' in job);

export const judgeJob: Judge<'job'> = ({ symptoms }) => {
  const symptom = symptoms[0] as JobSymptom;
  const { service, failure } = symptom.job;
  return {
    kind: 'failing',
    fault: 'runs-fail',
    service,
    members: isScript(symptom) ? [] : [{ nodeId: failure.nodeId }],
  };
};

export const judgeFailedRun: Judge<'run'> = ({ symptoms: [symptom] }) => ({
  kind: 'failing',
  fault: 'run-failed',
  service: symptom?.job.service,
});

export const judgeMissedJob: Judge<'missed'> = ({ symptoms: [symptom] }) => ({
  kind: 'failing',
  fault: 'run-missed',
  service: symptom?.job.service,
});
