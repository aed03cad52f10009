/** What the replicated state holds of one member. */
import type { Answerer, Check, MemberRecord, MemberStatus } from '@muster/contracts';

/** What a node says of itself besides its identity. */
export type Profile = Pick<MemberRecord, 'service' | 'zone' | 'tags' | 'resources' | 'httpUrl' | 'probeUrl'>;

/** Statuses that a suspect can go back to. */
export type ActiveStatus = 'JOINING' | 'HEALTHY' | 'DEGRADED';

/** The conditions for a JOINING member to become HEALTHY. Both must hold. */
export interface Admission {
  /** Consecutive beats. Count. */
  readonly beats: number;
  /** Time of beating without becoming suspect. Milliseconds. */
  readonly periodMs: number;
}

/** A member's penalty for recent failures, which decays with time. */
export interface Damping {
  /** Decaying count of failures, as of `atMs`. >= 0. */
  readonly penalty: number;
  /** Agreed time of the penalty, see `AgreedClock`. Milliseconds. */
  readonly atMs: number;
  /** How much of the current failure has been charged. 0 to 1. */
  readonly charged: number;
}

export interface Member {
  readonly record: MemberRecord;
  /** Highest sequence number in a committed command. Commands with a lower one are stale. */
  readonly seq: number;
  /** What a suspect was before; null otherwise. */
  readonly standing: ActiveStatus | null;
  readonly admission: Admission;
  /** When it failed, in the window. Wall time, milliseconds since 1970. */
  readonly failuresUnixMs: readonly number[];
  readonly damping: Damping;
  /** Evicted by an operator: this incarnation is not taken back. */
  readonly isEvicted: boolean;
  /** Set when the member becomes DOWN or LEFT, from state version 2 on. */
  readonly gone?: Gone;
  /** Only for a checked member, until it is deregistered. From state version 3 on. */
  readonly registration?: Registration;
  /** The member itself asked for its cordon, and may end it. */
  readonly isInMaintenance?: true;
  /** Only for a member with an address. From state version 5 on. */
  readonly tenancy?: Tenancy;
  /** Absent if no token was required of this process. From state version 6 on. */
  readonly token?: TokenState;
  /** Since when the node names its environment, if it names one. Agreed time, milliseconds. From state version 7 on. */
  readonly namedAtMs?: number;
  /** From state version 7 on. */
  readonly foreignAddress?: ForeignAddress;
}

/** A `host:port` that a member announces, and at which another service or environment has answered. */
export interface ForeignAddress {
  readonly address: string;
  readonly answeredBy: Answerer;
}

/** Whether a process has shown a token for its name, service and address. */
export type TokenState = 'shown' | 'missing';

/** Since when, and with whom, a member has its address. */
export interface Tenancy {
  /** When it announced the address. Agreed time, milliseconds. */
  readonly sinceMs: number;
  /** Other services that were alive at the address together with its own. */
  readonly sharedWith: readonly string[];
  /** When its checks last ended a SUSPECT or DOWN. Agreed time, milliseconds. */
  readonly returnedAtMs?: number;
}

/** The part of a registration that readers do not see: checks may hold secrets. */
export interface Registration {
  readonly checks: readonly Check[];
  /** It comes from an operator's file, or with a token for its name and service. */
  readonly isAuthenticated: boolean;
  /** It is deregistered once it has been DOWN for so long. Milliseconds. */
  readonly removeAfterMs?: number;
}

export interface Gone {
  /** Agreed time. Milliseconds. */
  readonly atMs: number;
  /** Members of its service that were in service just before, itself included. Count. */
  readonly strength: number;
}

export const UNDAMPED: Damping = { penalty: 0, atMs: 0, charged: 0 };

export function activeStatusOf(status: MemberStatus): ActiveStatus | null {
  return status === 'JOINING' || status === 'HEALTHY' || status === 'DEGRADED' ? status : null;
}

export function isGone(status: MemberStatus): status is 'DOWN' | 'LEFT' {
  return status === 'DOWN' || status === 'LEFT';
}
