/**
 * Reads two facts that silences need, and that a stored problem holds only as words. These functions break if `text/`
 * words those facts differently. Removing this dependency requires new fields in the stored problem.
 */
import type { Problem } from '@muster/contracts';

/** True if members of an affected service have crashed on the cause of the problem. Only the text `effect` records this. */
export const hasCrashedVictim = ({ affected = [] }: Problem): boolean =>
  affected.some(({ effect }) => effect.includes('crashed'));

/** True if the problem's cause is the connection from some callers to this service. Only the cause's name records the target. */
export const isConnectionTo = ({ cause }: Problem, service: string): boolean =>
  cause?.kind === 'connection' && cause.name.endsWith(` to ${service}`);
