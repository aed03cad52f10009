/** Silences and mutes, each with who, why, and a button that ends it. */
import type { Mute, Problem, Silence } from '@muster/contracts';
import { asSentence } from '@muster/explain';
import { type ReactNode, useState } from 'react';
import { useHasQuorum, useNow } from '../../data/hooks.js';
import type { Answer, Fault } from '../../data/requests.js';
import { mute, unsilence, useSession } from '../../data/session.js';
import { Button } from '../button.js';
import { FaultLine } from '../fault.js';
import { formatDayAndMinute, formatZonedMinute } from '../time.js';
import styles from './silences.module.css';
import { labelOf, noteOf, periodOf, subjectOf } from './texts.js';

interface ListProps {
  readonly silences: readonly Silence[];
  readonly mutes?: readonly Mute[];
  readonly problems: readonly Problem[];
  readonly onChange: () => void;
}

export function SilenceList({ silences, mutes = [], problems, onChange }: ListProps): ReactNode {
  const nowUnixMs = useNow();
  const titleOf = ({ id, symptom, hosts, key = '' }: Silence): string =>
    symptom?.title ?? hosts ?? problems.find(({ acknowledged }) => acknowledged?.id === id)?.title ?? subjectOf(key);
  return (
    <ul className={styles.list} aria-live="polite">
      {silences.map((one) => (
        <Row key={one.id} kind={one.kind} title={titleOf(one)} end={() => unsilence(one.id)} onChange={onChange}>
          <p>{noteOf(one)}</p>
          <small>
            {periodOf(one, nowUnixMs + 1000, formatZonedMinute)} {one.kind === 'recurring' ? 'Last sent' : 'Set'} on{' '}
            {formatDayAndMinute(one.createdAtUnixMs)}.
          </small>
        </Row>
      ))}
      {mutes.map(({ key, reason, untilUnixMs }) => (
        <Row key={key} kind="muted" title={subjectOf(key)} end={() => mute(key, 0, '')} onChange={onChange}>
          <p>{asSentence(reason)}</p>
          <small>All its problems, until {formatZonedMinute(untilUnixMs)}.</small>
        </Row>
      ))}
    </ul>
  );
}

interface RowProps {
  readonly kind: string;
  readonly title: string;
  readonly end: () => Promise<Answer<unknown>>;
  readonly onChange: () => void;
  readonly children: ReactNode;
}

function Row({ kind, title, end, onChange, children }: RowProps): ReactNode {
  const [mayEnd, hasQuorum] = [useSession()?.role === 'operator', useHasQuorum()];
  const [fault, setFault] = useState<Fault | null>(null);
  async function send(): Promise<void> {
    const answer = await end();
    setFault(answer.kind === 'fault' ? answer : null);
    onChange();
  }
  return (
    <li>
      <div>
        <b>{title}</b>
        {children}
        <FaultLine fault={fault} what="Nothing was done" />
      </div>
      {mayEnd && (
        <Button disabled={!hasQuorum} aria-label={`End: ${labelOf(kind)}, ${title}`} onClick={() => void send()}>
          End
        </Button>
      )}
    </li>
  );
}
