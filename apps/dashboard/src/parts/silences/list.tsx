/** Silences and mutes, each with who, why, and a button that ends it. */
import type { Mute, Problem, Silence } from '@muster/contracts';
import { asSentence } from '@muster/explain';
import type { ReactNode } from 'react';
import { act, useAction } from '../../data/actions.js';
import { useLacksQuorum, useNow } from '../../data/hooks.js';
import { useSession } from '../../data/session.js';
import { Button } from '../button.js';
import { OutcomeLine } from '../outcome.js';
import { formatDayAndMinute, formatZonedMinute } from '../time.js';
import styles from './silences.module.css';
import { labelOf, noteOf, periodOf, subjectOf } from './texts.js';

interface ListProps {
  readonly silences: readonly Silence[];
  readonly mutes?: readonly Mute[];
  readonly problems: readonly Problem[];
}

export function SilenceList({ silences, mutes = [], problems }: ListProps): ReactNode {
  const nowUnixMs = useNow();
  const titleOf = ({ id, symptom, hosts, key = '' }: Silence): string =>
    symptom?.title ?? hosts ?? problems.find(({ acknowledged }) => acknowledged?.id === id)?.title ?? subjectOf(key);
  return (
    <ul className={styles.list} aria-live="polite">
      {silences.map((one) => (
        <Row key={one.id} kind={one.kind} title={titleOf(one)} end={['unsilence', { id: one.id }]}>
          <p>{noteOf(one)}</p>
          <small>
            {periodOf(one, nowUnixMs + 1000, formatZonedMinute)} {one.kind === 'recurring' ? 'Last sent' : 'Set'} on{' '}
            {formatDayAndMinute(one.createdAtUnixMs)}.
          </small>
        </Row>
      ))}
      {mutes.map(({ key, reason, untilUnixMs }) => (
        <Row key={key} kind="muted" title={subjectOf(key)} end={['mute', { key, forMs: 0 }]}>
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
  /** The request that ends it. */
  readonly end: readonly [route: string, body: object];
  readonly children: ReactNode;
}

function Row({ kind, title, end: [route, body], children }: RowProps): ReactNode {
  const [mayEnd, lacksQuorum] = [useSession()?.role === 'operator', useLacksQuorum()];
  const { run, result, isBusy } = useAction((request: object) => act(`/cluster/problems/${route}`, request));
  return (
    <li>
      <div>
        <b>{title}</b>
        {children}
        <OutcomeLine of={result} />
      </div>
      {mayEnd && (
        <Button
          disabled={lacksQuorum || isBusy}
          aria-label={`End: ${labelOf(kind)}, ${title}`}
          onClick={() => run(body)}
        >
          End
        </Button>
      )}
    </li>
  );
}
