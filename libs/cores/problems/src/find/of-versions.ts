/** A version that fails more often than the one before it. */
import { asSentence, formatCount, formatNumber, formatSeconds } from '@muster/explain';
import { ALL_ROUTES, formatFailure, RECENT_DEPLOYMENT_MS, type Rollout, worstOf } from '@muster/reports';
import { isOfConnection } from './errors.js';
import { type Facts, freshReportOf } from './facts.js';
import type { Service, Trouble } from './trouble.js';

export function recentRollout(service: string, { reports }: Facts): Rollout | null {
  const rollout = reports?.deploymentsOf(service)?.rollout ?? null;
  return rollout !== null && rollout.agoMs < RECENT_DEPLOYMENT_MS ? rollout : null;
}

/** States what has changed. Only `badVersion` blames a version. */
export function withRollout(trouble: Trouble, name: string, facts: Facts): Trouble {
  const rollout = recentRollout(name, facts);
  if (rollout === null || trouble.members.some(({ tags }) => tags['version'] !== rollout.version)) return trouble;
  return {
    ...trouble,
    title: `${trouble.title} on the new version ${rollout.version}`,
    reason: `${trouble.reason} Its rollout began ${formatSeconds(rollout.agoMs)} ago.`,
    advice: `If this came with ${rollout.version}, roll back to ${rollout.previous}. ${trouble.advice}`,
  };
}

export function badVersion({ name, own }: Service, facts: Facts): Trouble | null {
  const rollout = facts.reports?.deploymentsOf(name)?.rollout;
  if (!rollout?.blame) return null;
  const { version, previous, agoMs, blame } = rollout;
  const members = own.filter(({ tags, status }) => tags['version'] === version && status !== 'DOWN');
  if (members.length === 0) return null;
  const isAll = blame.route === ALL_ROUTES;
  const worst = worstOf(
    members
      .flatMap((one) => freshReportOf(one, facts)?.routes ?? [])
      .filter(({ route }) => isAll || route === blame.route),
  );
  const figures = `${formatNumber(blame.own.failed)} of ${formatCount(blame.own.count, 'request')} failed${isAll ? '' : ' there'} on its ${formatCount(members.length, 'member')}`;
  const before = `${blame.previous.failed === 0 ? 'none' : formatNumber(blame.previous.failed)} of ${formatNumber(blame.previous.count)} on ${previous}`;
  return {
    kind: 'failing',
    ...(worst?.class && { fault: worst.class }),
    cause: { kind: 'version', name: `version ${version} of ${name}` },
    title: `Version ${version} of ${name} fails ${isAll ? 'more requests' : blame.route}`,
    reason: `${worst ? asSentence(formatFailure(worst)) : ''} Since its rollout ${formatSeconds(agoMs)} ago, ${figures}; ${before}.`,
    isOfConnection: isOfConnection(worst),
    advice: `Roll ${name} back to ${previous}.`,
    members,
    openedAtUnixMs: Math.round(facts.nowUnixMs - agoMs),
  };
}
