/**
 * Decides when to end requests and streams whose member is DOWN.
 *
 * A lost machine closes no connection, so its callers would wait for their time limit. A verdict can also be wrong for
 * this caller, for example if only the coordinators are cut off. A transfer therefore ends only when its member is DOWN
 * and no data has moved for `SILENCE_MS`. A member whose event loop is blocked is known to run, and may be working on
 * one of its unanswered requests, so those keep their own time limit.
 */
import type { MemberStatusView } from '@muster/contracts';

/** One request to a member, with its response. */
export interface Transfer {
  /** Returns a number that changes whenever data moves. Null means that received data waits for its reader. */
  progress(): number | null;
  /** Ends the transfer with an error. */
  cut(fault: string): void;
}

type Boot = Pick<MemberStatusView, 'nodeId' | 'incarnation'>;

interface OpenTransfer {
  readonly transfer: Transfer;
  readonly incarnation: number;
  readonly isUnanswered: () => boolean;
}

interface Silence {
  progress: number | null;
  /** Checks in a row that saw no progress. */
  checks: number;
}

/** How often `check` must be called while `hasStranded` is true. Milliseconds. */
export const TRANSFER_CHECK_MS = 500;
const SILENCE_MS = 3000;
/** Silence is counted in checks, so that a pause of the caller's own process is not held against the member. */
const SILENT_CHECKS_MAX = SILENCE_MS / TRANSFER_CHECK_MS;
const FAULT = `it is DOWN and has sent nothing for ${SILENCE_MS / 1000} s`;

export class Transfers {
  /** These are arrays for the reason given in `PendingAttempts`. */
  private readonly byMember = new Map<string, OpenTransfer[]>();
  /** The transfers whose member is DOWN. Usually there are none. */
  private readonly stranded = new Map<OpenTransfer, Silence>();

  get hasStranded(): boolean {
    return this.stranded.size > 0;
  }

  /** Registers a transfer. Returns a function that unregisters it. */
  add({ nodeId, incarnation }: Boot, transfer: Transfer, isUnanswered: () => boolean): () => void {
    const open = { transfer, incarnation, isUnanswered };
    let list = this.byMember.get(nodeId);
    if (list === undefined) this.byMember.set(nodeId, (list = []));
    list.push(open);
    return () => {
      const index = list.indexOf(open);
      if (index !== -1) list.splice(index, 1);
      if (this.stranded.size > 0) this.stranded.delete(open);
    };
  }

  /** Takes a new view. Only DOWN counts: a member that drains, leaves or is suspected keeps its transfers. */
  update(members: Iterable<Boot & Pick<MemberStatusView, 'status' | 'eventLoopBlockedMs'>>): void {
    for (const [nodeId, list] of this.byMember) if (list.length === 0) this.byMember.delete(nodeId);
    if (this.byMember.size === 0) return;
    for (const { nodeId, incarnation, status, eventLoopBlockedMs } of members) {
      for (const open of this.byMember.get(nodeId) ?? []) {
        // A newer boot says nothing about the process that holds the transfer, so an earlier verdict stays.
        if (open.incarnation !== incarnation) continue;
        if (status !== 'DOWN' || (eventLoopBlockedMs !== undefined && open.isUnanswered())) this.stranded.delete(open);
        else if (!this.stranded.has(open)) this.stranded.set(open, { progress: open.transfer.progress(), checks: 0 });
      }
    }
  }

  /** Cuts the stranded transfers that have been silent for long enough. */
  check(): void {
    for (const [open, silence] of this.stranded) {
      const progress = open.transfer.progress();
      const isSilent = progress !== null && progress === silence.progress;
      silence.progress = progress;
      silence.checks = isSilent ? silence.checks + 1 : 0;
      if (silence.checks < SILENT_CHECKS_MAX) continue;
      this.stranded.delete(open);
      open.transfer.cut(FAULT);
    }
  }
}
