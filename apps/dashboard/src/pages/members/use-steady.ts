/** Rows that stay where they are while somebody reads them. */
import { useEffect, useRef, useState } from 'react';
import { isSame, kept } from './order.js';

export interface Steady {
  readonly nodeIds: readonly string[];
  /** True if the displayed rows differ from `wanted`. */
  readonly isBehind: boolean;
  readonly catchUp: () => void;
}

/** `isHeld` freezes the order. `question` identifies filter and sort; changing it updates the rows at once. */
export function useSteady(wanted: readonly string[], question: string, isHeld: boolean): Steady {
  const [shown, setShown] = useState({ nodeIds: wanted, question });
  const latest = useRef(wanted);
  latest.current = wanted;
  const isNew = shown.question !== question || !isHeld || shown.nodeIds.length === 0;
  const next = isNew ? wanted : kept(shown.nodeIds, wanted);
  const nodeIds = isSame(shown.nodeIds, next) ? shown.nodeIds : next;
  useEffect(() => {
    if (nodeIds !== shown.nodeIds || question !== shown.question) setShown({ nodeIds, question });
  }, [nodeIds, question, shown]);
  return {
    nodeIds,
    isBehind: !isSame(nodeIds, wanted),
    catchUp: () => setShown({ nodeIds: latest.current, question }),
  };
}
