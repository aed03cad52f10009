/** Decides which losses of an incident are rated. One piece of work may show in several forms, and in several services. */
import { sumBy } from '@muster/reports';
import { isErrorOfHandler, type LossSymptom, type WorkSymptom } from '../symptoms/loss.js';
import { filterByKind, isOf, type Symptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';

const COUNTS: readonly ((work: readonly WorkSymptom[]) => number)[] = [
  (work) => sumBy(work, ({ loss }) => loss.lost),
  (work) => Math.max(0, ...work.map(({ sinceOnset }) => sinceOnset?.lost ?? 0)),
];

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
  // The last seconds are counted at different moments, and the totals since the onset late, so either may agree.
  const isAboutAsMuch = (work: readonly WorkSymptom[], ofCaller: readonly WorkSymptom[]): boolean =>
    COUNTS.some((count) => count(work) > 0 && count(work) <= 2 * count(ofCaller));
  // This map grows during the loop, so that the count passes along a chain of calls.
  const ofOneClient = new Map(
    [...failedByKey].filter(([, work]) => work.every(({ loss }) => loss.clients?.ofMany === 1)),
  );
  for (const [callerKey, ofCaller] of ofOneClient)
    for (const [key, work] of failedByKey)
      if (
        work.some(({ service }) => topology.listUsualCallers(service).has(callerKey)) &&
        isAboutAsMuch(work, ofCaller)
      )
        ofOneClient.set(key, work);
  return symptoms.map((symptom) =>
    symptom.form === 'failed' && ofOneClient.has(symptom.key) ? { ...symptom, isOnTop: true } : symptom,
  );
}
