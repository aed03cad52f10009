/** Member counts by state, which also act as filter buttons. */
import { formatNumber, type State, stateOf, STATES } from '@muster/explain';
import { memo, type ReactNode } from 'react';
import { useSearchParams } from 'wouter';
import { type Filter, matches, toggled } from '../data/filter.js';
import { useMembers } from '../data/hooks.js';
import { Shape } from './shape.js';
import styles from './counts.module.css';

export const Counts = memo(function Counts({ filter }: { readonly filter: Filter }): ReactNode {
  const members = useMembers();
  const [, setParams] = useSearchParams();
  const counts = new Map<State, number>();
  // Each count is what its button would show, so all other parts of the filter apply.
  const others = { ...filter, states: [] };
  for (const member of members)
    if (matches(others, member)) counts.set(stateOf(member), (counts.get(stateOf(member)) ?? 0) + 1);
  // A selected state stays visible without members, so that it can be deselected.
  const shown = STATES.filter((state) => counts.has(state) || filter.states.includes(state));
  return (
    <ul className={styles.counts} aria-label="Filter by state">
      {shown.map((state) => (
        <li key={state}>
          <button
            type="button"
            aria-pressed={filter.states.includes(state)}
            onClick={() => setParams((before) => toggled(before, 'status', state), { replace: true })}
          >
            <Shape state={state} />
            <span>
              <b>{formatNumber(counts.get(state) ?? 0)}</b> {state}
            </span>
          </button>
        </li>
      ))}
    </ul>
  );
});
