/** The form that begins a silence. Only operators open it, so it is loaded on demand. */
import type { Problem, SilenceRequest, SilenceResult } from '@muster/contracts';
import { describeAcknowledgement } from '@muster/explain';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import type { Fault } from '../../data/requests.js';
import { silence, useSession } from '../../data/session.js';
import { Button, Field } from '../button.js';
import { FaultLine } from '../fault.js';
import { ExpectedFields, KeyField, MaintenanceFields } from './fields.js';
import { requestOf } from './request.js';
import styles from './silences.module.css';

export interface Action {
  readonly kind: SilenceRequest['kind'];
  readonly label: string;
  /** The problem that is acknowledged or expected. Without one, a pattern of hosts is expected. */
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
};

export interface FormProps {
  readonly of: Action;
  readonly receivers: readonly string[];
  readonly onClose: (saved?: SilenceResult) => void;
}

export function SilenceForm({ of: { kind, label, problem, subjectKey }, receivers, onClose }: FormProps): ReactNode {
  const [fault, setFault] = useState<Fault | null>(null);
  const [isSending, setIsSending] = useState(false);
  const isAnonymous = useSession()?.csrfToken === '';
  const form = useRef<HTMLFormElement>(null);
  useEffect(() => form.current?.querySelector<HTMLElement>('label > :is(input, select)')?.focus(), []);
  async function send(data: FormData): Promise<void> {
    setIsSending(true);
    const answer = await silence(requestOf(kind, data));
    setIsSending(false);
    if (answer.kind === 'fault') setFault(answer);
    else onClose(answer.value);
  }
  const [effect, submit] = TEXTS[kind];
  return (
    <form
      ref={form}
      className={styles.form}
      aria-label={label}
      onKeyDown={({ key }) => key === 'Escape' && onClose()}
      onSubmit={(event) => {
        event.preventDefault();
        void send(new FormData(event.currentTarget));
      }}
    >
      <p>{[...(kind === 'acknowledged' ? describeAcknowledgement(receivers) : []), effect].join(' ')}</p>
      {kind === 'acknowledged' && problem && <KeyField of={problem} />}
      {kind === 'expected' && <ExpectedFields of={problem} />}
      {kind === 'maintenance' && <MaintenanceFields subjectKey={subjectKey} />}
      <Field
        label={kind === 'acknowledged' ? 'Note (optional)' : 'Reason'}
        name="reason"
        maxLength={256}
        required={kind !== 'acknowledged'}
      />
      {isAnonymous && <Field label="Your name (optional)" name="by" autoComplete="name" maxLength={64} />}
      <FaultLine fault={fault} what="Nothing was done" />
      <div className={styles.buttons}>
        <Button kind="main" type="submit" disabled={isSending}>
          {submit}
        </Button>
        <Button onClick={() => onClose()}>Cancel</Button>
      </div>
    </form>
  );
}
