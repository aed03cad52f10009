/** Which reads a coordinator delays and refuses under overload (ADR 031). */

/** Gateways route by the watch stream, and agents need the other two to join. */
const FOR_MEMBERS = /^\/cluster\/(watch|coordinators|incarnations|kafka)([/?]|$)/;
/** What a leader asks the other coordinators before some verdicts. */
const FOR_VERDICTS = '/why?consistency=stale';

export const isSheddable = (target: string): boolean =>
  target.startsWith('/cluster/') && !FOR_MEMBERS.test(target) && !target.endsWith(FOR_VERDICTS);
