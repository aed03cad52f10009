/** Who suffers from the cause of a problem, and what they suffer. */
import type { Affected, Problem } from '@muster/contracts';
import { formatNames, plain } from '@muster/wording';

const FORMATTED_MAX = 5;
const NAMED_MAX = 30;

/**
 * Returns a sentence such as `Affected: orders (2 members crashed); web via orders (62% of requests failing).`, or an
 * empty string if nobody is affected.
 */
export function affectedSentence({ affected = [] }: Pick<Problem, 'affected'>): string {
  if (affected.length === 0) return '';
  const formatPath = ({ through }: Affected): string => {
    const step = affected.find(({ key }) => key === through);
    return step === undefined ? '' : ` via ${step.name}`;
  };
  const alike = [...Map.groupBy(affected, (party) => formatPath(party) + (party.effect && ` (${party.effect})`))];
  const namesOf = (some: readonly Affected[]): string =>
    formatNames(
      some.map(({ name }) => name),
      NAMED_MAX,
    );
  const formatted = alike
    .slice(0, FORMATTED_MAX)
    .map(([text, some]) => namesOf(some) + (some.length > 1 ? text.replace(' (', ' (each: ') : text));
  const rest = alike.slice(FORMATTED_MAX).flatMap(([, some]) => some);
  return plain(`Affected: ${[...formatted, ...(rest.length === 0 ? [] : [`also ${namesOf(rest)}`])].join('; ')}.`);
}

/** Empty for a problem that states no impact. */
export const impactSentence = ({ impact }: Pick<Problem, 'impact'>): string =>
  impact ? `Impact: ${plain(impact)}` : '';

/** The symptoms to list. Empty for a single one, which the title states. */
export function symptomTitles({ symptoms = [] }: Pick<Problem, 'symptoms'>): string[] {
  const titles = new Set(symptoms.map(({ title }) => plain(title)));
  return titles.size > 1 ? [...titles] : [];
}
