/** This file declares a target, which is a service or a dependency, and the calls that members make to it. */
import type { CallReport } from '@muster/contracts';
import type { LostCalls } from '../ledger/flows/call-outcomes.js';
import type { OfServer } from '../ledger/window.js';
import type { Member } from './addresses.js';

/** Holds what one member reports about its calls to one address. */
export interface Calls extends CallReport, OfServer {
  readonly from: Member;
  /** Describes what all members of the service have lost on that address. */
  sinceOnset?: LostCalls | undefined;
  /** True if the calls count as failing only for that loss. The last seconds may then hold no failure. */
  isGradual?: boolean;
}

export interface Target {
  /** A problem with this target has this key, such as `service/billing` or `dependency/db:5432`. */
  readonly key: string;
  /** The service is null if the target is a dependency. */
  readonly service: string | null;
  name: string;
  scheme: string;
  /** The place is `HOST:PORT`. If a dependency has several addresses, the place is the address that fails. */
  place: string;
  /** This list is empty if all members that have called the target are down or have stale reports. */
  readonly calls: Calls[];
  /**
   * These failed calls do not count against the target. They went to a member that is away or has just started, while
   * its service still has a serving member.
   */
  readonly excused: Calls[];
  failing: Calls[];
  /**
   * True if the target is one of many hosts that its callers take from their data, such as a customer's webhook. Such a
   * host never gets a problem of its own.
   */
  isExternal?: boolean;
}
