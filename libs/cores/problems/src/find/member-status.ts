/** Classifies members for the rules that find problems. */
import { causeOf } from '@muster/explain';
import { roleOf } from '@muster/membership';
import type { Watched } from './facts.js';

/** The member is not expected to serve: it has left or was replaced, or an operator has taken it out. */
export const isExcused = (member: Watched): boolean =>
  roleOf(member) === 'excused' || (member.status === 'DOWN' && causeOf(member.reason).kind === 'ordered');

/** The member runs again after a failure, and has not been admitted yet. */
export const isBack = ({ status, reason }: Watched): boolean =>
  status === 'JOINING' && /^(back after DOWN|restarted without a word|beats again after)/.test(reason);

export const isServing = (member: Watched): boolean => ['well', 'weak', 'faulty'].includes(roleOf(member));

/** The member is damped for repeated stalls, and answers between them. */
export const keepsStalling = ({ status, marks, reason }: Watched): boolean =>
  status === 'SUSPECT' && marks.includes('damped') && causeOf(reason).kind === 'frozen';

/** A worker may share its service with a server, and takes no requests. */
export const isPeer = ({ httpUrl }: Watched, members: readonly Watched[]): boolean =>
  members.some((one) => (one.httpUrl === null) === (httpUrl === null));
