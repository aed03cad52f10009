/**
 * The outcomes of this gateway's requests to each member, for display and as evidence. Counts are kept per incarnation.
 */
import type { MemberStatusView } from '@muster/contracts';
import { isFailureStatus } from '@muster/routing';
import type { AttemptResult } from './attempt-types.js';

export interface OutcomeCounts {
  readonly nodeId: string;
  readonly incarnation: number;
  readonly service: string;
  /** Complete responses, with any status. */
  readonly answered: number;
  /** Complete responses with a status of 500 or more. */
  readonly errors: number;
  /** No connection could be made. */
  readonly unreachable: number;
  /** The member broke off before or during its response. */
  readonly broken: number;
  /** The member did not respond in time. */
  readonly silent: number;
  /** Failures of any kind since the last complete response below 500. */
  readonly failuresInARow: number;
  /** The latest failure, for display; null if there was none. */
  readonly lastFault: { readonly text: string; readonly atUnixMs: number } | null;
}

export const FAULTS = ['unreachable', 'broken', 'silent', 'errors'] as const;
export type Fault = (typeof FAULTS)[number];
type Mutable<T> = { -readonly [K in keyof T]: T[K] };

export class MemberOutcomes {
  private readonly byNode = new Map<string, Mutable<OutcomeCounts>>();

  /** Records the result and returns the member's fault, if any. */
  note(
    member: Pick<MemberStatusView, 'nodeId' | 'incarnation' | 'service'>,
    result: AttemptResult,
    nowUnixMs: number,
  ): Fault | null {
    const kind = kindOf(result);
    if (kind === null) return null;
    const counts = this.of(member);
    counts[kind] += 1;
    if (kind === 'errors') counts.answered += 1;
    if (kind === 'answered') {
      counts.failuresInARow = 0;
      return null;
    }
    counts.failuresInARow += 1;
    const text =
      'fault' in result
        ? result.fault
        : kind === 'errors' && 'statusCode' in result
          ? `it answered ${result.statusCode}`
          : 'it broke off within its answer';
    counts.lastFault = { text: text.slice(0, 512), atUnixMs: nowUnixMs };
    return kind;
  }

  all(): readonly OutcomeCounts[] {
    return [...this.byNode.values()];
  }

  /** Forgets incarnations that are gone. */
  keepOnly(memberOf: (nodeId: string) => MemberStatusView | null): void {
    for (const [nodeId, { incarnation }] of this.byNode)
      if (memberOf(nodeId)?.incarnation !== incarnation) this.byNode.delete(nodeId);
  }

  private of({
    nodeId,
    incarnation,
    service,
  }: Pick<MemberStatusView, 'nodeId' | 'incarnation' | 'service'>): Mutable<OutcomeCounts> {
    const known = this.byNode.get(nodeId);
    if (known?.incarnation === incarnation) return known;
    const counts = { answered: 0, errors: 0, unreachable: 0, broken: 0, silent: 0, failuresInARow: 0 };
    const first: Mutable<OutcomeCounts> = { nodeId, incarnation, service, ...counts, lastFault: null };
    this.byNode.set(nodeId, first);
    return first;
  }
}

/** Null if the result says nothing about the member. */
function kindOf(result: AttemptResult): 'answered' | Fault | null {
  switch (result.kind) {
    case 'answered':
    case 'dropped':
      if (result.kind === 'answered' && !result.isWhole) return 'broken';
      return isFailureStatus(result.statusCode) ? 'errors' : 'answered';
    case 'upgraded':
      return 'answered';
    case 'no-room':
    case 'client-gone':
    case 'body-too-large':
      return null;
    case 'called-off':
      return result.isFault ? 'silent' : null;
    case 'failed':
      if (!result.wasSent) return 'unreachable';
      return result.isTimeout ? 'silent' : 'broken';
  }
}
