/** Mentions rollouts, and advises a rollback only towards a release that was better. */
import { formatSeconds } from '@muster/explain';
import type { Rollout } from '@muster/reports';
import type { Release } from '../topology/rollouts.js';
import { nameRollout } from '../verdict/suspects.js';
import type { Words } from './words.js';

/** Returns a phrase for the end of a title, such as `on the new version 2.4.1`. */
export const formatOnRelease = (rollout: Release): string =>
  rollout.isRollback ? `since the rollback to ${nameRollout(rollout)}` : `on the new ${nameRollout(rollout)}`;

export const formatRolloutAge = ({ isRollback, agoMs }: Rollout): string =>
  `${isRollback ? 'The rollback' : 'Its rollout'} began ${formatSeconds(agoMs)} ago.`;

/** Returns a phrase such as `back to 2.4.0`, or undefined if no earlier release is known to be better. */
export function formatRollbackTarget({ isRollback, rollbackTarget, previous }: Release): string | undefined {
  if (isRollback || rollbackTarget === null) return undefined;
  return rollbackTarget === previous ? `back to ${previous}` : `back to ${rollbackTarget} (${previous} had faults too)`;
}

/** Says what to do about a release that is blamed. */
export function adviseOnRelease(service: string, rollout: Release): string {
  const { version, previous, isRollback } = rollout;
  if (isRollback)
    return `${version} may not fit what ${previous} left behind. Check the migrations, data and settings that ${previous} changed.`;
  const target = formatRollbackTarget(rollout);
  return target ? `Roll ${service} ${target}.` : `Fix ${version}: no earlier release is known to be better.`;
}

/** Adds a rollout with which the trouble may have come to the text. The text does not blame the rollout. */
export function mentionRollout(words: Words, rollout: Rollout | undefined): Words {
  if (rollout === undefined) return words;
  const target = formatRollbackTarget(rollout);
  return {
    title: `${words.title} ${formatOnRelease(rollout)}`,
    reason: `${words.reason} ${formatRolloutAge(rollout)}`,
    advice: target ? `If this started with ${rollout.version}, roll ${target}. ${words.advice}` : words.advice,
  };
}
