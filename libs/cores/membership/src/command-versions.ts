/**
 * The state version that each kind of command requires. Older coordinators do not know newer commands, so those are
 * proposed only after all support the version and an operator has raised the state to it.
 *
 * A new kind takes two lines: one in the union of `command.ts`, and one here, with the newest version. Released
 * versions never change.
 */
import type { Command, SingleCommand } from './command.js';

export const HOLDS_FROM: Readonly<Record<Command['kind'], number>> = {
  join: 1,
  describe: 1,
  admit: 1,
  grade: 1,
  suspect: 1,
  clear: 1,
  down: 1,
  leave: 1,
  left: 1,
  reap: 1,
  cordon: 1,
  uncordon: 1,
  drain: 1,
  evict: 1,
  brake: 1,
  release: 1,
  rules: 1,
  many: 1,
  published: 1,
  forget: 2,
  mark: 3,
  note: 3,
  register: 3,
  deregister: 3,
  maintain: 3,
  review: 6,
  adopt: 6,
  verify: 7,
};

/** Explains to an operator why the state version does not allow the command; null if it does. */
export function hindranceTo(command: Command, stateVersion: number): string | null {
  const later = singlesIn(command).find(({ kind }) => HOLDS_FROM[kind] > stateVersion);
  return later === undefined
    ? null
    : `'${later.kind}' holds from version ${HOLDS_FROM[later.kind]} of the agreed state on, which has version ${stateVersion}: let all coordinators run the new release, then \`muster raft upgrade\``;
}

/** A kind in this command that this build does not know; null when it knows all. */
export function unknownKindIn(command: Command): string | null {
  return singlesIn(command).find(({ kind }) => !Object.hasOwn(HOLDS_FROM, kind))?.kind ?? null;
}

function singlesIn(command: Command): readonly Pick<Command | SingleCommand, 'kind'>[] {
  return command.kind === 'many' ? command.commands : [command];
}
