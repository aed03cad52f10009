/** Judges errors that a service catches or logs. */
import { identifyError, rankError, sumBy } from '@muster/reports';
import type { CauseOf } from '../links/cause.js';
import { losesWrites, type CaughtSymptom } from '../symptoms/loss.js';
import { listMembersWithSymptoms } from '../symptoms/symptom.js';
import type { Judge } from './verdict.js';

/** Holds the symptoms of one kind of error, on all routes and members. */
export type ErrorGroup = readonly [CaughtSymptom, ...CaughtSymptom[]];

const countOccurrences = (group: ErrorGroup): number => sumBy(group, ({ caught }) => caught.tally.failed);

/**
 * Groups the symptoms by their error, with lost writes first, and then the errors that say the most. A group is left out
 * if an earlier group covers all its routes, because work often logs the error that it has caught in other words.
 */
export function groupByError(symptoms: readonly CaughtSymptom[]): ErrorGroup[] {
  const groups = [
    ...Map.groupBy(symptoms, ({ caught }) => identifyError(caught.counted)).values(),
  ] as unknown as ErrorGroup[];
  groups.sort(
    (a, b) =>
      Number(losesWrites(b[0])) - Number(losesWrites(a[0])) ||
      rankError(a[0].caught.counted) - rankError(b[0].caught.counted) ||
      countOccurrences(b) - countOccurrences(a),
  );
  const covered = new Set<string>();
  return groups.filter((group) => {
    const isNew = group.some(({ caught }) => !covered.has(caught.of));
    for (const { caught } of group) covered.add(caught.of);
    return isNew;
  });
}

export const judgeCaught: Judge<'caught'> = ({ service, symptoms }: CauseOf<'caught'>) => ({
  kind: 'failing',
  fault: symptoms.some(losesWrites) ? 'writes-lost' : 'caught-errors',
  faultyService: service,
  members: listMembersWithSymptoms(symptoms),
});
