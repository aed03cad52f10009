/** What `muster doctor` collects, and what it concludes. */
import type { MemberStatusView } from '@muster/contracts';
import type { PortProbe } from '../cluster-client/port-probe.js';

export interface Finding {
  readonly topic: string;
  /** `unknown`: it could not be checked from this machine. */
  readonly state: 'ok' | 'wrong' | 'unknown';
  readonly text: string;
  /** The suggested fix; null if there is none. */
  readonly remedy: string | null;
}

/** What a member says of itself. */
export interface SelfReport {
  readonly member: MemberStatusView;
  /** Descriptions of the failing checks; null if the member does not answer this machine. */
  readonly failing: readonly string[] | null;
  /** How far its clock is ahead of ours. Milliseconds; null when it did not say. */
  readonly aheadMs: number | null;
  /** Records that a consumer has still to store; null for others. */
  readonly lag: number | null;
  /** Its answer to `GET /metrics`, if it is one of Muster's own services. */
  readonly metrics: string;
  /** That request was refused for its credential. */
  readonly isMetricsRefused?: boolean;
  readonly ports: readonly PortProbe[];
}
