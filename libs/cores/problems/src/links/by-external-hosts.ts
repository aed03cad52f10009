/** Blames the external hosts of a service together. One that used to work, and on which alone its work fails, is left to `byDependency`. */
import { HANDFUL, sumOf } from '@muster/reports';
import { failedOf } from '../symptoms/of-work.js';
import { type CallsSymptom, only } from '../symptoms/symptom.js';
import type { Explainer } from './graph.js';

export const byExternalHosts: Explainer = (graph, { facts }) => {
  for (const symptom of graph.unlinked('external')) {
    const { key, service, calls, isMaterial } = symptom;
    const series = facts.reports?.baselines.get(service.name)?.series;
    const isLone = (one: CallsSymptom): boolean => {
      const work = only(
        'work',
        graph.into(one).map(({ from }) => from),
      );
      const hasWorked = sumOf(one.calls, ({ to }) => series?.get(to)?.usual.n) >= HANDFUL;
      // A route that is spread over many hosts goes on succeeding with the others.
      return (
        !isMaterial &&
        hasWorked &&
        work.some(({ failures }) => failures.streak >= HANDFUL) &&
        one.failed + one.slow > failedOf(work) / 2
      );
    };
    for (const one of calls) if (graph.isUnlinked(one) && !isLone(one)) graph.link(one, [symptom], 'call');
    graph.blame({ kind: 'external', key, service, symptoms: [symptom] }, 'call');
  }
};
