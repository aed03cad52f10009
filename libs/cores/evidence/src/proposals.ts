/**
 * Commands on their way to the log: those that the present step drafted, and those that wait to be committed. There is at
 * most one for each node and brake. Commands of one ticket become one entry.
 */
import type { SingleCommand } from '@muster/membership';
import { COMMANDS_MAX } from './policy.js';

export interface Pending {
  readonly ticket: number;
  readonly commands: readonly SingleCommand[];
  /** The commands that still held when they were appended; all of them until then. */
  appended: readonly SingleCommand[];
  readonly atMs: number;
}

const NOTHING: readonly Pending[] = [];

export class Proposals {
  /** Commands of this step, in the order in which they are to be applied. */
  private drafts: SingleCommand[] = [];
  private readonly draftKeys = new Set<string>();
  private readonly byTicket = new Map<number, Pending>();
  private readonly keys = new Set<string>();
  private lastTicket = 0;

  /** To be proposed when this step ends. Brakes come first, so that they hold for the rest of the entry. */
  add(command: SingleCommand): void {
    if (command.kind === 'brake') this.drafts.unshift(command);
    else this.drafts.push(command);
    this.draftKeys.add(keyOf(command));
  }

  /** The step ends. Returns its commands, one ticket for each entry. */
  propose(nowMs: number): readonly Pending[] {
    if (this.drafts.length === 0) return NOTHING;
    const { drafts } = this;
    this.drafts = [];
    this.draftKeys.clear();
    const proposed: Pending[] = [];
    for (let from = 0; from < drafts.length; from += COMMANDS_MAX)
      proposed.push(this.open(drafts.slice(from, from + COMMANDS_MAX), nowMs));
    return proposed;
  }

  get(ticket: number): Pending | undefined {
    return this.byTicket.get(ticket);
  }

  close(ticket: number): Pending | undefined {
    const pending = this.byTicket.get(ticket);
    this.byTicket.delete(ticket);
    for (const command of pending?.commands ?? []) this.keys.delete(keyOf(command));
    return pending;
  }

  isPending(nodeId: string): boolean {
    return this.keys.has(nodeId);
  }

  isBrakePending(zone: string | null): boolean {
    return this.keys.has(brakeKey(zone));
  }

  /** Whether this step already has a command about the node. */
  isDrafted(nodeId: string): boolean {
    return this.draftKeys.has(nodeId);
  }

  isBrakeDrafted(zone: string | null): boolean {
    return this.draftKeys.has(brakeKey(zone));
  }

  /** Commands that wait, and those of this step. */
  *all(): Generator<SingleCommand> {
    for (const { commands } of this.byTicket.values()) yield* commands;
    yield* this.drafts;
  }

  private open(commands: readonly SingleCommand[], nowMs: number): Pending {
    const pending: Pending = { ticket: ++this.lastTicket, commands, appended: commands, atMs: nowMs };
    this.byTicket.set(pending.ticket, pending);
    for (const command of commands) this.keys.add(keyOf(command));
    return pending;
  }
}

function keyOf(command: SingleCommand): string {
  if ('nodeId' in command) return command.nodeId;
  return command.kind === 'rules' ? ' rules' : brakeKey(command.zone);
}

/** Node ids never begin with a blank. */
function brakeKey(zone: string | null): string {
  return zone === null ? ' cluster' : ` zone ${zone}`;
}
