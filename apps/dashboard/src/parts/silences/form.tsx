/** The form that begins a silence or a mute. Only operators open it, so it is loaded on demand. */
import type { MuteResult, Problem, SilenceRequest, SilenceResult } from '@muster/contracts';
import { describeAcknowledgement } from '@muster/explain';
import { type ReactNode, useEffect, useRef } from 'react';
import { act, useAction } from '../../data/actions.js';
import { useSession } from '../../data/session.js';
import { Button, Field } from '../button.js';
import { OutcomeLine } from '../outcome.js';
import { ExpectedFields, KeyField, MaintenanceFields, MuteFields } from './fields.js';
import { requestOf } from './request.js';
import styles from './silences.module.css';

export interface Action {
  readonly kind: SilenceRequest['kind'] | 'muted';
  readonly label: string;
  /** The problem that is acknowledged, expected or muted. Without one, a pattern of hosts is expected. */
  readonly problem?: Problem;
  /** The key that the form of a maintenance proposes. */
  readonly subjectKey?: string;
}

const TEXTS: Readonly<Record<Action['kind'], readonly [effect: string, submit: string]>> = {
  acknowledged: ['An acknowledgement ends when the problem closes or worsens.', 'Acknowledge'],
  expected: ['No message is sent about this until it grows. Other problems are sent as before.', 'Mark as expected'],
  maintenance: [
    'During maintenance, no message is sent about the service or dependency, or the problems that it causes. What is still broken afterwards is sent.',
    'Save the maintenance',
  ],
  muted: ['A mute hides every problem with this key, even an outage.', 'Mute'],
};

const NOT_BLANK = { required: true, pattern: String.raw`.*\S.*`, title: 'Give a reason in words.' };

export interface FormProps {
  readonly of: Action;
  readonly receivers: readonly string[];
  readonly onClose: (saved?: SilenceResult | MuteResult) => void;
}

export function SilenceForm({ of: { kind, label, problem, subjectKey }, receivers, onClose }: FormProps): ReactNode {
  const isAnonymous = useSession()?.csrfToken === '';
  const form = useRef<HTMLFormElement>(null);
  useEffect(() => form.current?.querySelector<HTMLElement>('label > :is(input, select)')?.focus(), []);
  const { run, result, isBusy } = useAction(async (data: FormData) => {
    const path = `/cluster/problems/${kind === 'muted' ? 'mute' : 'silence'}`;
    const outcome = await act<SilenceResult | MuteResult>(path, requestOf(kind, data));
    if (outcome.kind === 'done') onClose(outcome.value);
    return outcome;
  });
  const [effect, submit] = TEXTS[kind];
  return (
    <form
      ref={form}
      className={styles.form}
      aria-label={label}
      onKeyDown={({ key }) => key === 'Escape' && onClose()}
      onSubmit={(event) => {
        event.preventDefault();
        run(new FormData(event.currentTarget));
      }}
    >
      <p>{[...(kind === 'acknowledged' ? describeAcknowledgement(receivers) : []), effect].join(' ')}</p>
      {kind !== 'expected' && problem && <KeyField of={problem} />}
      {kind === 'expected' && <ExpectedFields of={problem} />}
      {kind === 'muted' && <MuteFields />}
      {kind === 'maintenance' && <MaintenanceFields subjectKey={subjectKey} />}
      <Field
        label={kind === 'acknowledged' ? 'Note (optional)' : 'Reason'}
        name="reason"
        maxLength={256}
        {...((kind === 'expected' || kind === 'maintenance') && NOT_BLANK)}
      />
      {isAnonymous && <Field label="Your name (optional)" name="by" autoComplete="name" maxLength={64} />}
      <OutcomeLine of={result} />
      <div className={styles.buttons}>
        <Button kind="main" type="submit" disabled={isBusy}>
          {submit}
        </Button>
        <Button onClick={() => onClose()}>{result?.kind === 'unknown' ? 'Close' : 'Cancel'}</Button>
      </div>
    </form>
  );
}
