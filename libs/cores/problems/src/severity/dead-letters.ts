/** Decides what users suffer when a handler passes records on to another topic after an error. */
import { OUTAGE_KEPT } from '@muster/reports';
import type { Facts } from '../input/facts.js';
import { type DeadLettersSymptom, filterByKind, isErrorOfHandler, type Symptom } from '../symptoms/symptom.js';
import type { Harm } from './harm.js';
import { isOutage } from './lost-work.js';

export function assessDeadLetters(symptom: DeadLettersSymptom, facts: Facts, wasOutage: boolean): Harm {
  const { key, service, loss, isRetried } = symptom;
  const leeway = wasOutage ? OUTAGE_KEPT : 1;
  const usualOfService = facts.reports?.baselines.get(service.name)?.flows.expectWork(loss.countedMs) ?? 0;
  const pages = isOutage({
    count: loss.passedOn,
    isFailure: true,
    ofSeries: loss.share / leeway,
    ofService: (loss.share * loss.count) / Math.max(loss.count, usualOfService) / leeway,
    // A share that has been there from the start may be how the application always works.
    isInDoubt: isRetried || !loss.isLasting || loss.usualShare === undefined,
  });
  return { key, route: loss.handler, kind: pages ? 'records-given-up' : 'records-passed-on', lostShare: loss.share };
}

/** A record that is passed on is not lost with the failed work or write, so the dead letters alone give the harm. */
export function omitPassedOnErrors(symptoms: readonly Symptom[]): readonly Symptom[] {
  const deadLetters = filterByKind('dead-letters', symptoms);
  const isPassedOn = (symptom: Symptom): boolean => deadLetters.some((dead) => isErrorOfHandler(symptom, dead));
  return symptoms.filter((symptom) => (symptom.kind === 'work' && symptom.isStuck) || !isPassedOn(symptom));
}
