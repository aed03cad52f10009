/** Names a suspect release, and advises a rollback only if that release is known to be worse. */
import { formatSeconds } from '@muster/explain';
import type { Rollout, Target } from '@muster/reports';
import type { Facts } from '../input/facts.js';
import { findOnset, type Symptom } from '../symptoms/symptom.js';
import { findSuspectRelease, type SuspectRelease, type Trouble } from '../topology/rollouts.js';
import type { Service } from '../topology/topology.js';
import { nameRollout } from '../verdict/suspects.js';
import { joinSentences } from './phrases.js';
import type { WordingContext, Words } from './words.js';

/** Returns a phrase for the end of a title, such as `on the new version 2.4.1`. */
export const formatOnRelease = (rollout: Rollout): string =>
  rollout.isRollback ? `since the rollback to ${nameRollout(rollout)}` : `on the new ${nameRollout(rollout)}`;

export function formatRolloutAge({ isRollback, isWorse, agoMs, version }: SuspectRelease): string {
  const doubt = isWorse ? '' : `, but Muster cannot tell whether ${version} is at fault`;
  return `${isRollback ? 'The rollback' : 'Its rollout'} began ${formatSeconds(agoMs)} ago${doubt}.`;
}

/** Says what to do about a release that is worse. Of any other it says nothing. */
export function adviseOnRelease(service: string, release: SuspectRelease | undefined): string {
  if (!release?.isWorse) return '';
  const { version, previous, isRollback, rollbackTarget } = release;
  if (isRollback)
    return `${version} may not fit what ${previous} left behind. Check the migrations, data and settings that ${previous} changed.`;
  if (rollbackTarget === null) return `Fix ${version}: no earlier release is known to be better.`;
  return `Roll ${service} back to ${rollbackTarget}${rollbackTarget === previous ? '' : ` (${previous} had faults too)`}.`;
}

export function addRelease(words: Words, service: Service, release: SuspectRelease | undefined): Words {
  if (release === undefined) return words;
  return {
    title: `${words.title} ${formatOnRelease(release)}`,
    reason: joinSentences(words.reason, formatRolloutAge(release)),
    advice: joinSentences(adviseOnRelease(service.name, release), words.advice),
  };
}

/** Adds the recent release of the service to the text, unless the comparison clears it of this trouble. */
export const mentionRelease = (words: Words, service: Service, trouble: Trouble, facts: Facts): Words =>
  addRelease(words, service, findSuspectRelease(service, trouble, facts));

type Called = { readonly target: Target; readonly symptoms: readonly Symptom[] };

/** Names the release of a service whose trouble only its callers see. The title stays, because it names them too. */
export const withCalleeRelease =
  <Cause extends Called>(word: (cause: Cause, context: WordingContext) => Words) =>
  (cause: Cause, context: WordingContext): Words => {
    const service = context.topology.findServiceByKey(cause.target.key);
    const words = word(cause, context);
    const release = service && findSuspectRelease(service, { sinceUnixMs: findOnset(cause.symptoms) }, context.facts);
    if (service === undefined || release === undefined) return words;
    const runs = `${service.name} runs ${nameRollout(release)}.`;
    return { ...words, reason: joinSentences(words.reason, runs, formatRolloutAge(release)) };
  };
