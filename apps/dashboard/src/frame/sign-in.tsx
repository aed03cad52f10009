/** A sign-in dialog, shown when reading requires it or the session has ended. The address stays the same. */
import { asSentence, withStop } from '@muster/explain';
import { type FormEvent, type ReactNode, useEffect, useRef, useState } from 'react';
import { useLink } from '../data/hooks.js';
import { ask } from '../data/requests.js';
import { signIn, staySignedOut, useVisit } from '../data/session.js';
import { Button, Field } from '../parts/button.js';
import { signInLink } from '../paths.js';
import styles from './sign-in.module.css';

export function SignInOver(): ReactNode {
  const isRequired = useLink().state === 'signed-out';
  const { hasEnded } = useVisit();
  return isRequired || hasEnded ? <SignIn isRequired={isRequired} hasEnded={hasEnded} /> : null;
}

/** What is behind the dialog where reading requires a sign-in. */
export function SignedOut(): ReactNode {
  useEffect(() => void (document.title = 'Sign in · Muster'), []);
  return <main id="main" />;
}

/** `hindrance`: why the gateway has not confirmed the sign-out; empty during the first attempt. */
export function SigningOut({ hindrance }: { readonly hindrance: string }): ReactNode {
  useEffect(() => void (document.title = 'Signing out · Muster'), []);
  return (
    <main className={styles.leaving}>
      <h1>{hindrance === '' ? 'Signing out…' : 'You are not signed out yet.'}</h1>
      {hindrance !== '' && (
        <p role="alert">
          The session could not be ended: {withStop(hindrance)} Keep this tab open: it tries until that succeeds. Or
          delete this site’s cookies.
        </p>
      )}
    </main>
  );
}

function SignIn({ isRequired, hasEnded }: { readonly isRequired: boolean; readonly hasEnded: boolean }): ReactNode {
  const dialog = useRef<HTMLDialogElement>(null);
  const [fault, setFault] = useState('');
  const [isAsking, setIsAsking] = useState(false);
  const [hasProvider, setHasProvider] = useState(false);
  useEffect(() => {
    dialog.current?.showModal();
    void ask<{ hasProvider: boolean }>('/api/session/methods').then((answer) =>
      // Without an answer the link is offered, because it may be the only way in.
      setHasProvider(answer.kind !== 'ok' || answer.value.hasProvider),
    );
  }, []);
  const submit = async (event: FormEvent<HTMLFormElement>): Promise<void> => {
    event.preventDefault();
    const fields = new FormData(event.currentTarget);
    setIsAsking(true);
    const answer = await signIn(textOf(fields, 'name'), textOf(fields, 'password'));
    setIsAsking(false);
    setFault(answer.kind === 'ok' ? '' : asSentence(answer.message));
  };
  return (
    <dialog
      ref={dialog}
      className={styles.dialog}
      aria-labelledby="sign-in"
      // Browsers close a dialog at the second Esc whatever its handlers say, so a required one opens again.
      onCancel={(event) => isRequired && event.preventDefault()}
      onClose={() => (isRequired ? dialog.current?.showModal() : staySignedOut())}
    >
      <h1 id="sign-in">Sign in</h1>
      <form className={styles.form} onSubmit={(event) => void submit(event)}>
        {hasEnded ? <p>Your session has ended. Sign in again to continue.</p> : null}
        {fault === '' ? null : (
          <p className={styles.fault} role="alert">
            {fault}
          </p>
        )}
        <Field label="Name" name="name" autoComplete="username" autoCapitalize="none" spellCheck={false} required />
        <Field label="Password" name="password" type="password" autoComplete="current-password" required />
        <Button kind="main" type="submit" disabled={isAsking}>
          Sign in
        </Button>
        {isRequired ? null : <Button onClick={staySignedOut}>Read without signing in</Button>}
        {hasProvider && (
          <a className={styles.other} href={signInLink()}>
            Other ways to sign in
          </a>
        )}
      </form>
    </dialog>
  );
}

export function textOf(fields: FormData, name: string): string {
  const value = fields.get(name);
  return typeof value === 'string' ? value : '';
}
