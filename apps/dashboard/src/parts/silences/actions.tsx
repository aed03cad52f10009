/** Buttons for operators, each of which opens the form of a silence. */
import type { ClusterProblems, SilenceRequest } from '@muster/contracts';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { useHasQuorum } from '../../data/hooks.js';
import type { Fault } from '../../data/requests.js';
import { silence, useSession } from '../../data/session.js';
import { signInLink } from '../../paths.js';
import { Button, Field } from '../button.js';
import { FaultLine } from '../fault.js';
import { requestOf } from './request.js';
import styles from './silences.module.css';

export interface Action {
  readonly kind: SilenceRequest['kind'];
  readonly label: string;
  readonly fields: ReactNode;
}

const TEXTS: Readonly<Record<Action['kind'], readonly [effect: string, submit: string]>> = {
  acknowledged: [
    'Reminders stop, and the receivers learn that you have it. That ends when the problem closes or worsens.',
    'Acknowledge',
  ],
  expected: ['No message is sent about this until it grows. Any other trouble is sent as before.', 'Mark as expected'],
  maintenance: [
    'During maintenance, no message is sent about the service or dependency, or the trouble that it causes. What is still broken afterwards is sent.',
    'Save the maintenance',
  ],
};

interface ActionsProps {
  readonly of: readonly Action[];
  readonly all: ClusterProblems | undefined;
  readonly onChange: () => void;
}

export function SilenceActions({ of, all, onChange }: ActionsProps): ReactNode {
  const [session, hasQuorum] = [useSession(), useHasQuorum()];
  const [kind, setKind] = useState<Action['kind'] | null>(null);
  const buttons = useRef<HTMLDivElement>(null);
  // Older coordinators, and a cluster without any, have no silences.
  if (all?.silences === undefined) return null;
  if (session === null)
    return (
      <p className={styles.quiet}>
        <a href={signInLink()}>Sign in</a> to acknowledge or silence problems.
      </p>
    );
  if (session?.role !== 'operator') return null;
  const chosen = of.find((one) => one.kind === kind);
  function close(): void {
    setKind(null);
    buttons.current?.focus();
    onChange();
  }
  return (
    <>
      <div className={styles.buttons} ref={buttons} tabIndex={-1}>
        {of.map((one) => (
          <Button
            key={one.kind}
            disabled={!hasQuorum}
            aria-expanded={one === chosen}
            onClick={() => setKind(one === chosen ? null : one.kind)}
          >
            {one.label}…
          </Button>
        ))}
      </div>
      {chosen && <Form key={chosen.kind} of={chosen} onClose={close} />}
    </>
  );
}

function Form({
  of: { kind, label, fields },
  onClose,
}: {
  readonly of: Action;
  readonly onClose: () => void;
}): ReactNode {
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
    else onClose();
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
      <p>{effect}</p>
      {fields}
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
        <Button onClick={onClose}>Cancel</Button>
      </div>
    </form>
  );
}
