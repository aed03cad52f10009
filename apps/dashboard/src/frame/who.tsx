/** Shows the current user, with sign-in, change of password and sign-out. */
import { type ReactNode, useState } from 'react';
import { signOut, useSession } from '../data/session.js';
import { Button } from '../parts/button.js';
import { signInLink } from '../paths.js';
import { ChangePassword } from './change-password.js';
import styles from './who.module.css';

export function Who(): ReactNode {
  const session = useSession();
  const [isOpen, setIsOpen] = useState(false);
  const [isChanging, setIsChanging] = useState(false);
  if (session === undefined) return null;
  if (session === null)
    return (
      <a className={styles.who} href={signInLink()}>
        Sign in
      </a>
    );
  // Nobody signed in: on the machine itself everybody is an operator.
  if (session.csrfToken === '') return null;
  return (
    <span
      className={styles.anchor}
      onKeyDown={(event) => {
        if (event.key !== 'Escape' || !isOpen) return;
        // Esc would also clear the page's filter.
        event.stopPropagation();
        setIsOpen(false);
        event.currentTarget.querySelector('button')?.focus();
      }}
    >
      <button type="button" className={styles.who} aria-expanded={isOpen} onClick={() => setIsOpen(!isOpen)}>
        {session.user}
      </button>
      {isOpen ? (
        <span className={styles.menu}>
          <span>{session.role === 'operator' ? 'Operator' : 'Viewer: read-only'}</span>
          {session.hasPassword ? (
            <Button
              onClick={() => {
                setIsOpen(false);
                setIsChanging(true);
              }}
            >
              Change password
            </Button>
          ) : (
            <span>Your provider keeps your password.</span>
          )}
          <Button onClick={() => void signOut()}>Sign out</Button>
        </span>
      ) : null}
      {isChanging ? <ChangePassword user={session.user} onClose={() => setIsChanging(false)} /> : null}
    </span>
  );
}
