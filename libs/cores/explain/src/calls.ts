/** How the calls of a service to a target go, for the page and the command line. */
import type { CallerFigures } from '@muster/contracts';
import { spellCount, spellNumber, spellShort } from './spelling.js';

/** `120 calls in 10 s, 3 failed, 4 ms each`. */
export const formatCalls = ({ count, failed, overdue, meanMs, poolWaitMs }: CallerFigures): string =>
  [
    `${count === 0 ? 'no call ended' : spellCount(count, 'call')} in 10 s`,
    failed > 0 && `${spellNumber(failed)} failed`,
    overdue > 0 && `${spellNumber(overdue)} overdue`,
    count > 0 && `${meanMs < 1 ? 'under 1 ms' : spellShort(meanMs)} each`,
    poolWaitMs >= 1 && `${spellShort(poolWaitMs)} wait for the pool`,
  ]
    .filter(Boolean)
    .join(', ');
