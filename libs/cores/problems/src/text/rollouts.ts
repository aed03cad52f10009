/** Names a suspect release, and advises a rollback only if that release is known to be worse. */
import { formatSeconds } from '@muster/explain';
import type { Rollout } from '@muster/reports';
import type { CauseKind } from '../links/traits.js';
import type { SuspectRelease } from '../topology/rollouts.js';
import { nameRollout } from '../verdict/suspects.js';
import type { ServiceRelease } from '../verdict/verdict.js';
import { joinSentences } from './phrases.js';
import type { Wording, Words } from './words.js';

/** Returns a phrase for the end of a title, such as `on the new version 2.4.1`. */
export const formatOnRelease = (rollout: Rollout): string =>
  rollout.isRollback ? `since the rollback to ${nameRollout(rollout)}` : `on the new ${nameRollout(rollout)}`;

export function formatRolloutAge({ isRollback, isWorse, agoMs, version }: SuspectRelease): string {
  const doubt = isWorse ? '' : `, but Muster cannot tell whether ${version} is at fault`;
  return `${isRollback ? 'The rollback' : 'Its rollout'} began ${formatSeconds(agoMs)} ago${doubt}.`;
}

/** Says what to do about a release that is worse. Of any other it says nothing. */
export function adviseOnRelease(release: ServiceRelease | undefined): string {
  if (!release?.isWorse) return '';
  const { service, version, previous, isRollback, rollbackTarget } = release;
  if (isRollback)
    return `${version} may not fit what ${previous} left behind. Check the migrations, data and settings that ${previous} changed.`;
  if (rollbackTarget === null) return `Fix ${version}: no earlier release is known to be better.`;
  return `Roll ${service} back to ${rollbackTarget}${rollbackTarget === previous ? '' : ` (${previous} had faults too)`}.`;
}

export function addRelease(words: Words, release: ServiceRelease | undefined): Words {
  if (release === undefined) return words;
  return {
    ...words,
    title: `${words.title} ${formatOnRelease(release)}`,
    reason: joinSentences(words.reason, formatRolloutAge(release)),
    advice: joinSentences(adviseOnRelease(release), words.advice),
  };
}

export const withRelease =
  <Kind extends CauseKind>(word: Wording<Kind>): Wording<Kind> =>
  (cause, context) =>
    addRelease(word(cause, context), context.release);

/** Names the release of a service whose trouble only its callers see. The title stays, because it names them too. */
export const withCalleeRelease =
  <Kind extends CauseKind>(word: Wording<Kind>): Wording<Kind> =>
  (cause, context) => {
    const { release } = context;
    const words = word(cause, context);
    if (release === undefined) return words;
    const runs = `${release.service} runs ${nameRollout(release)}.`;
    return { ...words, reason: joinSentences(words.reason, runs, formatRolloutAge(release)) };
  };
