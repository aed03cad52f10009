/** What became of an action on a member, and how to take it back. Pure. */
import type { MemberMark, OperatorAction, OperatorResult } from '@muster/contracts';
import { formatNames, stateWord } from '@muster/explain';
import { isInRotation } from '@muster/membership';
import type { Outcome } from '../../data/actions.js';
import type { Member } from '../../live/brief-message.js';
import { MARK_WORDS } from './state-labels.js';

export type Marked = Pick<Member, 'nodeId' | 'status' | 'marks' | 'index' | 'failing' | 'excluded'>;
type Mark = Exclude<MemberMark, 'damped'>;

export interface Step {
  readonly action: OperatorAction;
  /** The mark that `uncordon` leaves in place. */
  readonly keep?: Mark | undefined;
}

export interface Attempt {
  readonly before: Marked;
  /** Null for an undo, which is not undone in turn. */
  readonly action: OperatorAction | null;
  readonly outcome: Outcome<OperatorResult>;
}

const MARKS = ['cordoned', 'draining'] as const;
const marksOf = ({ marks }: Marked): Mark[] => MARKS.filter((mark) => marks.includes(mark));

/** The answer may come before the live view has the change. */
export const newestOf = ({ outcome }: Attempt, live: Marked | undefined): Marked | undefined =>
  live !== undefined && outcome.kind === 'done' && outcome.value.member.index > live.index
    ? outcome.value.member
    : live;

/**
 * The steps that restore the marks from before. Only an action that is known to have changed the member has any, because
 * the request must name it. The coordinator then refuses the undo if a later action has changed the member.
 */
export function undoStepsOf({ before, action, outcome }: Attempt, now: Marked | undefined): Step[] {
  if (now === undefined || outcome.kind !== 'done' || !outcome.value.changed) return [];
  const [had, has] = [marksOf(before), marksOf(now)];
  if (action === 'uncordon') {
    const isRunning = now.status !== 'DOWN' && now.status !== 'LEFT' && now.status !== 'LEAVING';
    const lifted = has.every((mark) => had.includes(mark)) ? had.filter((mark) => !has.includes(mark)) : [];
    const wanted = lifted.filter((mark) => mark === 'cordoned' || isRunning);
    return wanted.map((mark) => ({ action: mark === 'cordoned' ? 'cordon' : 'drain' }));
  }
  const added = action === 'cordon' ? 'cordoned' : action === 'drain' ? 'draining' : null;
  if (added === null || had.includes(added) || !has.includes(added)) return [];
  const keep = has.find((mark) => mark !== added);
  return [{ action: 'uncordon', ...(keep && { keep }) }];
}

/** What follows the name of one member, or those of several. */
function presentOf(member: Marked | undefined, takers: ReadonlySet<string>): readonly [one: string, many: string] {
  if (member === undefined) return ['is no longer listed', 'are no longer listed'];
  if (isInRotation(member)) return ['takes requests', 'take requests'];
  if (member.status === 'LEFT' && marksOf(member).length === 0) return ['has left', 'have left'];
  const word = member.status === 'LEFT' ? 'out of rotation' : stateWord(member);
  const marks = marksOf(member).map((mark) => MARK_WORDS[mark]);
  const words = formatNames(word === 'out of rotation' && marks.length > 0 ? marks : [word, ...marks]);
  return takers.has(member.nodeId)
    ? [
        `is ${words}, but takes requests because no other member can`,
        `are ${words}, but take requests because no other member can`,
      ]
    : [`is ${words}`, `are ${words}`];
}

/** Names every member, as in `a and b are drained. c is down.` */
export function describePresent(
  members: readonly (readonly [nodeId: string, now: Marked | undefined])[],
  takers: ReadonlySet<string>,
): string {
  return Array.from(Map.groupBy(members, ([, now]) => presentOf(now, takers)[0]).values(), (alike) => {
    const names = alike.map(([nodeId]) => nodeId);
    return `${formatNames(names, names.length)} ${presentOf(alike[0]?.[1], takers)[names.length === 1 ? 0 : 1]}.`;
  }).join(' ');
}
