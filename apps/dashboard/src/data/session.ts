/** The current user's session and role. */
import { useSyncExternalStore } from 'react';
import { ask, type Answer, post } from './requests.js';
import { store } from './store.js';

export interface Session {
  readonly user: string;
  readonly role: 'viewer' | 'operator';
  /** Empty if the user needs no session. */
  readonly csrfToken: string;
  /** Null if the user needs no session. */
  readonly expiresAtUnixMs: number | null;
  /** Whether the user signed in with a password of Muster. */
  readonly hasPassword: boolean;
}

export interface Visit {
  /** Undefined: not known yet. Null: nobody is signed in. */
  readonly session: Session | null | undefined;
  /** Grows whenever the user changes. Nothing that was shown to the last user may stay. */
  readonly number: number;
  /** The session ended without a sign-out in this tab. */
  readonly hasEnded: boolean;
  /** Why a sign-out is not confirmed yet; empty during its first attempt. Null if none is under way. */
  readonly signingOut: string | null;
}

const RETRY_MS = 2000;

let visit: Visit = { session: undefined, number: 0, hasEnded: false, signingOut: null };
const listeners = new Set<() => void>();

function update(change: Partial<Visit>): void {
  const before = visit;
  const after = { ...before, ...change };
  const isOtherUser = before.session !== undefined && before.session?.user !== after.session?.user;
  visit = { ...after, number: before.number + Number(isOtherUser) };
  for (const listener of listeners) listener();
}

export async function learnSession(): Promise<void> {
  const { number } = visit;
  const answer = await ask<Session>('/api/session');
  // A sign-in or sign-out has overtaken the question.
  if (visit.number !== number) return;
  const { session, hasEnded, signingOut } = visit;
  if (answer.kind === 'ok') update({ session: answer.value, hasEnded: false });
  else if (answer.statusCode === 401)
    update({ session: null, hasEnded: signingOut === null && (hasEnded || Boolean(session)) });
  // Any other fault, such as a session store that is away, signs nobody out.
  else if (session === undefined) setTimeout(() => void learnSession(), RETRY_MS);
}

export async function signIn(name: string, password: string): Promise<Answer<Session>> {
  const answer = await post<Session>('/login', { name, password });
  if (answer.kind === 'ok') {
    update({ session: answer.value, hasEnded: false });
    store.again();
  }
  return answer;
}

/** The gateway ends all sessions of the user, and gives this browser a new one. */
export async function changePassword(password: string, newPassword: string): Promise<Answer<Session>> {
  const answer = await postAsUser<Session>('/api/session/password', { password, newPassword });
  if (answer.kind === 'ok') {
    update({ session: answer.value, hasEnded: false });
    store.again();
  }
  return answer;
}

/** Only the gateway can end a session, so this keeps trying until it has. The page shows no data meanwhile. */
export async function signOut(): Promise<void> {
  update({ signingOut: '' });
  for (;;) {
    const answer = await postAsUser<null>('/logout', {});
    if (answer.kind === 'ok') break;
    update({ signingOut: answer.message });
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
  store.again();
  update({ session: null, hasEnded: false, signingOut: null });
  await learnSession();
}

export async function postAsUser<T>(path: string, body: object): Promise<Answer<T>> {
  const answer = await post<T>(path, body, visit.session?.csrfToken);
  if (answer.kind === 'fault' && (answer.statusCode === 401 || answer.statusCode === 403)) await learnSession();
  return answer;
}

/** Sessions begin and end outside this tab too: in another tab, by time, or when a user is removed. */
export function followSession(): void {
  void learnSession();
  addEventListener('focus', () => void learnSession());
  let before = store.link.state;
  store.listen('link', () => {
    if (before !== 'opening' && store.link.state !== 'lost') void learnSession();
    before = store.link.state;
  });
}

/** Goes on without a sign-in, after a session has ended. */
export const staySignedOut = (): void => update({ hasEnded: false });

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

export const useVisit = (): Visit => useSyncExternalStore(subscribe, () => visit);
export const useSession = (): Visit['session'] => useVisit().session;
