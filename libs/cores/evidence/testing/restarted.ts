/** An observer that has just started, and a log in which member `n1` is HEALTHY. */
import { detectorConfig } from '@muster/failure-detector';
import { SCORE_DEFAULTS } from '@muster/health-score';
import { Membership, membershipRules, type Profile } from '@muster/membership';
import { Observer } from '../src/index.js';
import { T0 } from './fixtures.js';

export function restarted(
  itsProfile: Profile,
  partitionOf?: () => number,
): { readonly observer: Observer; readonly membership: Membership } {
  const membership = new Membership(membershipRules({ stabilisationMs: 30_000 }));
  const rules = {
    failureTimeoutMs: 15_000,
    hungTimeoutMs: 60_000,
    brakeFraction: 0.3,
    brakeHoldMs: 60_000,
    probeTimeLimitMs: 500,
  };
  const observer = new Observer(
    {
      nodeId: 'self',
      membership,
      detector: detectorConfig({ phiThreshold: 8, failureTimeoutMs: 15_000 }),
      score: SCORE_DEFAULTS,
      intervalMs: 1000,
      partitionOf,
      rules,
    },
    { ms: 0, unixMs: T0 },
  );
  const about = {
    term: 1,
    atUnixMs: T0,
    reason: { kind: 'text', text: 'test' } as const,
    nodeId: 'n1',
    incarnation: 1,
    seq: 5,
  };
  membership.apply({ index: 1, term: 1, command: { kind: 'join', ...about, profile: itsProfile } });
  membership.apply({ index: 2, term: 1, command: { kind: 'admit', ...about } });
  return { observer, membership };
}
