/**
 * No verdict and no notification depends on the wording of a problem.
 *
 * @slow
 */
import { generateSequence } from './generate.js';
import { playSequence, type Run } from './play.js';
import type { Heard } from './receivers.js';

const SENTENCES = new Set(['title', 'reason', 'advice', 'impact', 'earlier', 'effect', 'evidence', 'detail', 'text']);

function replaceSentences(value: unknown): void {
  if (typeof value !== 'object' || value === null) return;
  for (const [field, inner] of Object.entries(value))
    if (SENTENCES.has(field) && inner !== '') Object.assign(value, { [field]: 'Some words' });
    else replaceSentences(inner);
}

/** A timeline is left out as a whole, because it lists an unchanged sentence only once. */
const dropSentences = (value: unknown): string =>
  JSON.stringify(value, (field, inner: unknown) => (SENTENCES.has(field) || field === 'timeline' ? undefined : inner));

/** The models of PagerDuty and Alertmanager note an update only if its title is new. Webhooks note every message. */
function dropNewTitles(heard: readonly Heard[]): readonly Heard[] {
  const findShownBefore = (key: string, index: number) =>
    heard.slice(0, index).findLast((entry) => entry.key === key)?.shown;
  return heard.filter(
    ({ key, shown, isPage }, index) =>
      isPage || dropSentences([shown]) !== dropSentences([findShownBefore(key, index)]),
  );
}

const keepDecisions = ({ problems, receivers }: Run): string[] => [
  ...problems.map(dropSentences),
  ...receivers.flatMap(({ name, heard }) =>
    (name.endsWith('webhook') ? heard : dropNewTitles(heard)).map(dropSentences),
  ),
];

test.each(Array.from({ length: 20 }, (_, index) => index + 1))(
  'with one constant in place of every sentence, sequence %i has the same verdicts, sent at the same times',
  (seed) => {
    const reworded = playSequence(generateSequence(seed), { onStages: ({ found }) => replaceSentences(found) });
    expect(reworded.problems.flat().filter(({ title }) => title !== 'Some words')).toEqual([]);
    expect(keepDecisions(reworded)).toEqual(keepDecisions(playSequence(generateSequence(seed))));
  },
);
