/** The settings of an observer. */
import type { DetectorConfig } from '@muster/failure-detector';
import type { ScoreConfig } from '@muster/health-score';
import type { Membership } from '@muster/membership';

export interface ObserverRules {
  /** Longest silence before a member is DOWN. Milliseconds. */
  readonly failureTimeoutMs: number;
  /** How long a main loop may stand still while its process sends heartbeats. Milliseconds. */
  readonly hungTimeoutMs: number;
  /** Share of members that may fall silent at once. 0..1; 1 turns the brake off. */
  readonly brakeFraction: number;
  /** How long a member must stay silent under a brake before it may be removed. Milliseconds. */
  readonly brakeHoldMs: number;
  /** How long a probe may take. Milliseconds. */
  readonly probeTimeLimitMs: number;
}

/** The agreed state, read only. It is current before the input `changes` reports a change. */
export type AgreedView = Pick<
  Membership,
  | 'member'
  | 'all'
  | 'reapable'
  | 'forgetting'
  | 'braked'
  | 'brakes'
  | 'isUnderBrake'
  | 'damping'
  | 'rules'
  | 'stateVersion'
  | 'wording'
>;

export interface ObserverOptions {
  readonly nodeId: string;
  readonly membership: AgreedView;
  /** Beyond this many members, departed ones are forgotten early. Default: no limit. */
  readonly membersMax?: number;
  readonly detector: DetectorConfig;
  readonly score: ScoreConfig;
  /** Interval of our own heartbeats, which is also assumed of members that were not seen yet. Milliseconds. */
  readonly intervalMs: number;
  /** Partition that will carry the heartbeats of a node; null if unknown, which is the default. */
  readonly partitionOf?: ((nodeId: string) => number | null) | undefined;
  readonly rules: ObserverRules;
}
