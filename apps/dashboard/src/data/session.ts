/** The current user's session and role. */
import type { MuteResult, OperatorAction, OperatorResult, SilenceRequest, SilenceResult } from '@muster/contracts';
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
}

/** Undefined: not known yet. Null: nobody is signed in. */
let session: Session | null | undefined;
/** The session ended without a sign-out in this tab. */
let hasEnded = false;
const listeners = new Set<() => void>();

function set(found: Session | null, isUnexpected = false): void {
  hasEnded = isUnexpected;
  session = found;
  for (const listener of listeners) listener();
}

async function learnSession(): Promise<void> {
  const answer = await ask<Session>('/api/session');
  if (answer.kind === 'ok') set(answer.value);
  else if (answer.statusCode === 401) set(null, hasEnded || Boolean(session));
  // Any other fault, such as a session store that is away, signs nobody out.
  else if (session === undefined && answer.statusCode !== 0) set(null);
}

export async function signIn(name: string, password: string): Promise<Answer<Session>> {
  const answer = await post<Session>('/login', { name, password });
  if (answer.kind === 'ok') {
    set(answer.value);
    store.again();
  }
  return answer;
}

export async function signOut(): Promise<Answer<null>> {
  const answer = await post<null>('/logout', {}, session?.csrfToken);
  if (answer.kind === 'ok') {
    set(null);
    await learnSession();
    store.again();
  }
  return answer;
}

/** Sends an operator action as the signed-in user. */
export const sendAction = (nodeId: string, action: OperatorAction, reason: string): Promise<Answer<OperatorResult>> =>
  give(`/cluster/members/${encodeURIComponent(nodeId)}/${action}`, { reason });

/** `forMs` 0 ends the mute. */
export const mute = (key: string, forMs: number, reason: string): Promise<Answer<MuteResult>> =>
  give('/cluster/problems/mute', { key, forMs, reason });

export const silence = (request: SilenceRequest): Promise<Answer<SilenceResult>> =>
  give('/cluster/problems/silence', request);
export const unsilence = (id: string): Promise<Answer<SilenceResult>> => give('/cluster/problems/unsilence', { id });

async function give<T>(path: string, body: object): Promise<Answer<T>> {
  const answer = await post<T>(path, body, session?.csrfToken);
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
export const staySignedOut = (): void => set(null);

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

export const useSession = (): Session | null | undefined => useSyncExternalStore(subscribe, () => session);
export const useHasSessionEnded = (): boolean => useSyncExternalStore(subscribe, () => hasEnded);
