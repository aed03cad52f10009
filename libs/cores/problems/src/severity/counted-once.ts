/** Decides which losses of an incident are rated. One piece of work may show in several forms, and in several services. */
import { sumBy } from '@muster/reports';
import { isErrorOfHandler, type LossSymptom } from '../symptoms/loss.js';
import { filterByKind, isOf, type Symptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';

/**
 * Leaves out the losses of one service whose work another form counts. A record that is passed on is not lost with its
 * error, and a failing write is not lost unnoticed if work fails or is refused for it.
 */
export function countOnce(losses: readonly LossSymptom[]): LossSymptom[] {
  const deadLetters = filterByKind('dead-letters', losses);
  const isPassedOn = (loss: LossSymptom): boolean =>
    !(loss.form === 'failed' && loss.isStuck) && deadLetters.some((dead) => isErrorOfHandler(loss, dead));
  const remaining = losses.filter((loss) => !isPassedOn(loss));
  const isNoticed = remaining.some((loss) => loss.isMaterial && isOf(loss, 'failed', 'rejected'));
  return remaining.filter((loss) => !isNoticed || loss.form !== 'caught' || loss.caught.to === undefined);
}

/**
 * A service behind the entry takes the members that call it for its clients. If only one client fails at the entry, and
 * about as much fails behind it, those failures are that client's too.
 */
export function withClientsOfEntry(symptoms: readonly Symptom[], { topology }: Context): readonly Symptom[] {
  const failedByKey = Map.groupBy(filterByKind('failed', symptoms), ({ key }) => key);
  const countLost = (key: string): number => sumBy(failedByKey.get(key) ?? [], ({ loss }) => loss.lost);
  // This set grows during the loop, so that the count passes along a chain of calls.
  const ofOneClient = new Set(
    [...failedByKey.keys()].filter((key) => failedByKey.get(key)?.every(({ loss }) => loss.clients?.ofMany === 1)),
  );
  for (const callerKey of ofOneClient)
    for (const [key, [first]] of failedByKey)
      if (
        first &&
        topology.listUsualCallers(first.service).has(callerKey) &&
        countLost(key) <= 2 * countLost(callerKey)
      )
        ofOneClient.add(key);
  return symptoms.map((symptom) =>
    symptom.form === 'failed' && ofOneClient.has(symptom.key) ? { ...symptom, isOnTop: true } : symptom,
  );
}
