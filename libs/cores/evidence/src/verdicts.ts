/** Keeps the evidence behind each verdict: what was known when it was proposed, and what became of the proposal. */
import type { Evidence as ShownEvidence } from '@muster/contracts';
import { describeRejection, isGone, type Outcome, type SingleCommand, type SingleOutcome } from '@muster/membership';
import type { Note } from './effect.js';
import type { Now } from './input.js';
import { VERDICTS_MAX } from './policy.js';
import type { Pending } from './proposals.js';
import type { Attempt } from './refusals.js';
import type { Shown, Verdict } from './why.js';

interface Refusal {
  readonly attempt: Attempt;
  readonly why: string;
}

type VerdictCommand = Extract<SingleCommand, { kind: 'suspect' | 'down' }>;

export class Verdicts {
  /** The last SUSPECT or DOWN of each node that we proposed; the oldest is dropped first. */
  private readonly last = new Map<string, Verdict>();
  /** Evidence behind proposals that wait, by ticket and node. */
  private readonly drafts = new Map<number, Map<string, Shown>>();

  /** `shownOf`: the evidence about a node now; null if nothing is known of it. */
  constructor(private readonly shownOf: (nodeId: string, now: Now) => Shown | null) {}

  proposed(pending: Pending, now: Now): void {
    const drafts = new Map<string, Shown>();
    for (const command of pending.commands) {
      if (!isVerdict(command)) continue;
      const shown = this.shownOf(command.nodeId, now);
      if (shown !== null) drafts.set(command.nodeId, shown);
    }
    if (drafts.size > 0) this.drafts.set(pending.ticket, drafts);
  }

  /** Takes the outcome of a ticket. Returns what is worth a line of log or a metric. */
  committed(pending: Pending, outcome: Outcome, now: Now): Note[] {
    const drafts = this.drafts.get(pending.ticket);
    this.drafts.delete(pending.ticket);
    const notes: Note[] = [];
    for (const [place, command] of pending.appended.entries()) {
      const single = outcomeAt(outcome, place);
      if (single?.kind === 'rejected')
        notes.push({
          kind: 'rejected',
          nodeId: 'nodeId' in command ? command.nodeId : null,
          command: command.kind,
          why: describeRejection(single.rejection),
        });
      if (single?.kind !== 'changed' || single.change.kind !== 'transition') continue;
      const { change } = single;
      const wasInService = change.from !== null && !isGone(change.from) && change.from !== 'LEAVING';
      if (command.kind === 'join' && wasInService) notes.push({ kind: 'replaced', nodeId: command.nodeId });
      if (!isVerdict(command)) continue;
      const status = command.kind === 'down' ? 'DOWN' : 'SUSPECT';
      notes.push({
        kind: 'verdict',
        nodeId: command.nodeId,
        status,
        class: classOf(command),
        silenceMs: command.silenceMs,
        commitMs: Math.max(0, now.ms - pending.atMs),
      });
      const shown = drafts?.get(command.nodeId);
      if (shown === undefined) continue;
      this.keep(command.nodeId, {
        status,
        index: change.index,
        atUnixMs: command.atUnixMs,
        reasonFacts: command.reason,
        observers: [...shown.observers],
        evidence: { ...shown.evidence, class: classOf(command) },
      });
    }
    return notes;
  }

  dropped(ticket: number): void {
    this.drafts.delete(ticket);
  }

  /** The rejected commands of a ticket, as they were appended, by node. */
  refused(pending: Pending, outcome: Outcome | null): ReadonlyMap<string, Refusal> {
    const refused = new Map<string, Refusal>();
    if (outcome === null) return refused;
    for (const [place, attempt] of pending.appended.entries()) {
      const single = outcomeAt(outcome, place);
      if ('seq' in attempt && single?.kind === 'rejected')
        refused.set(attempt.nodeId, { attempt, why: describeRejection(single.rejection) });
    }
    return refused;
  }

  get(nodeId: string): Verdict | null {
    return this.last.get(nodeId) ?? null;
  }

  forget(nodeId: string): void {
    this.last.delete(nodeId);
  }

  private keep(nodeId: string, verdict: Verdict): void {
    this.last.delete(nodeId);
    this.last.set(nodeId, verdict);
    if (this.last.size <= VERDICTS_MAX) return;
    const oldest = this.last.keys().next();
    if (oldest.done !== true) this.last.delete(oldest.value);
  }
}

function isVerdict(command: SingleCommand): command is VerdictCommand {
  return command.kind === 'suspect' || command.kind === 'down';
}

function classOf(command: VerdictCommand): ShownEvidence['class'] {
  if (command.kind === 'down') return command.failure;
  return command.cause === 'stalled' ? 'stalled' : 'unreachable';
}

function outcomeAt(outcome: Outcome, place: number): SingleOutcome | undefined {
  if (outcome.kind === 'many') return outcome.outcomes[place];
  return place === 0 ? outcome : undefined;
}
