/** Why a member is not well or gets no requests: its state, then each mark with the button that lifts it. */
import type { Why } from '@muster/contracts';
import { briefly, markSentence, stateOf, whatToDo } from '@muster/explain';
import { isInRotation } from '@muster/membership';
import type { ReactNode } from 'react';
import { useNow, useTakers } from '../../data/hooks.js';
import type { Member } from '../../live/brief-message.js';
import { Badge } from '../../parts/badge.js';
import { Section } from '../../parts/page.js';
import { formatMoment } from '../../parts/time.js';
import { LIFTS } from './actions-of.js';
import type { Actions } from './actions.js';
import styles from './page.module.css';
import { MARK_WORDS } from './state-labels.js';

interface ReasonsProps extends Pick<Actions, 'buttonOf'> {
  readonly member: Member;
  readonly why: Why | undefined;
}

export function Reasons({ member, why, buttonOf }: ReasonsProps): ReactNode {
  const [nowUnixMs, takers] = [useNow(), useTakers()];
  const unmarked = { ...member, marks: [] };
  const isLastResort = takers.has(member.nodeId) && !isInRotation(member);
  const sentences = [
    stateOf(unmarked) === 'healthy' && member.failing === undefined ? '' : briefly(unmarked, nowUnixMs),
    isLastResort ? `It still takes requests, because no member of ${member.service} is in a better state.` : '',
  ].filter(Boolean);
  const todo = why === undefined ? [] : whatToDo(why, { nowUnixMs, clock: formatMoment });
  if (sentences.length + member.marks.length + todo.length === 0) return null;
  return (
    <Section title="Why" isQuiet>
      <ul className={styles.reasons}>
        {sentences.length > 0 && <li>{sentences.join(' ')}</li>}
        {member.marks.map((mark) => (
          <li key={mark}>
            <Badge of={['out of rotation', MARK_WORDS[mark]]} />
            <span>{markSentence(mark, why?.marked)}</span>
            {mark !== 'damped' && buttonOf(LIFTS[mark])}
          </li>
        ))}
        {todo.length > 0 && (
          <li>
            <b>What to do</b>
            <span>{todo.join(' ')}</span>
          </li>
        )}
      </ul>
    </Section>
  );
}
