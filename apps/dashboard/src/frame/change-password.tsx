/** The dialog in which people change their own password. */
import { asSentence } from '@muster/explain';
import { type FormEvent, type ReactNode, useEffect, useRef, useState } from 'react';
import { changePassword } from '../data/session.js';
import { Button, Field } from '../parts/button.js';
import { textOf } from './sign-in.js';
import styles from './sign-in.module.css';

export function ChangePassword({ user, onClose }: { readonly user: string; readonly onClose: () => void }): ReactNode {
  const dialog = useRef<HTMLDialogElement>(null);
  const [fault, setFault] = useState('');
  const [step, setStep] = useState<'typing' | 'asking' | 'done'>('typing');
  useEffect(() => dialog.current?.showModal(), []);
  const submit = async (event: FormEvent<HTMLFormElement>): Promise<void> => {
    event.preventDefault();
    const fields = new FormData(event.currentTarget);
    if (textOf(fields, 'new') !== textOf(fields, 'again')) return setFault('The two new passwords differ.');
    setStep('asking');
    const answer = await changePassword(textOf(fields, 'current'), textOf(fields, 'new'));
    setStep(answer.kind === 'ok' ? 'done' : 'typing');
    setFault(answer.kind === 'ok' ? '' : asSentence(answer.message));
  };
  return (
    <dialog ref={dialog} className={styles.dialog} aria-labelledby="change-password" onClose={onClose}>
      <h1 id="change-password">Change password</h1>
      <form className={styles.form} onSubmit={(event) => void submit(event)}>
        {fault === '' ? null : (
          <p className={styles.fault} role="alert">
            {fault}
          </p>
        )}
        {step === 'done' ? (
          <p role="status">Your password is changed, and you are signed out everywhere else.</p>
        ) : (
          <>
            {/* Tells a password manager whose password this is. */}
            <input hidden readOnly name="name" autoComplete="username" value={user} />
            <Field label="Current password" name="current" type="password" autoComplete="current-password" required />
            <Field label="New password" name="new" type="password" autoComplete="new-password" required />
            <Field label="New password again" name="again" type="password" autoComplete="new-password" required />
            <Button kind="main" type="submit" disabled={step === 'asking'}>
              Change password
            </Button>
          </>
        )}
        <Button onClick={() => dialog.current?.close()}>{step === 'done' ? 'Close' : 'Cancel'}</Button>
      </form>
    </dialog>
  );
}
