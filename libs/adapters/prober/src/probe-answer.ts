/** Parses the line that a probe port sends, without the schemas of the contracts. A test checks that both agree. */
import type { ProbeAnswer } from '@muster/contracts';

const NODE_ID = /^[A-Za-z0-9][A-Za-z0-9._-]{0,127}$/;

/** Null for invalid input. */
export function readProbeAnswer(line: string): ProbeAnswer | null {
  let answer: ProbeAnswer;
  try {
    answer = (JSON.parse(line) ?? {}) as ProbeAnswer;
  } catch {
    return null;
  }
  const { v, nodeId, incarnation, mainLagMs } = answer;
  const isNode = typeof nodeId === 'string' && NODE_ID.test(nodeId);
  const isSound = Number.isSafeInteger(incarnation) && incarnation >= 1 && Number.isFinite(mainLagMs) && mainLagMs >= 0;
  return v === 1 && isNode && isSound ? { v, nodeId, incarnation, mainLagMs } : null;
}
