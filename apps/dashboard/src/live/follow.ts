/** Connects this tab to the shared stream. Without shared workers, the tab has its own stream while visible. */
import { Hub, type Tab } from './hub.js';
import type { ToTab, ToWorker } from './link.js';

/** Returns a function that reopens the stream after the user has changed. */
export function follow(tab: Tab): () => void {
  return typeof SharedWorker === 'undefined' ? followAlone(tab) : followTogether(tab);
}

function followTogether(tab: Tab): () => void {
  const worker = new SharedWorker(new URL('./shared.worker.ts', import.meta.url), { type: 'module', name: 'muster' });
  const { port } = worker;
  let again = (): void => say('again');
  // An older gateway may lack the file of the worker, while they are updated one after the other.
  worker.addEventListener('error', () => (again = followAlone(tab)), { once: true });
  const say = (word: ToWorker): void => port.postMessage(word);
  port.addEventListener('message', ({ data }: MessageEvent<ToTab>) => tab(data));
  port.start();
  say('hello');
  addEventListener('pagehide', () => say('bye'));
  // A page restored from the back/forward cache has missed messages and must rejoin.
  addEventListener('pageshow', ({ persisted }) => persisted && say('hello'));
  return () => again();
}

function followAlone(tab: Tab): () => void {
  const hub = new Hub();
  const join = (): void => (document.hidden ? hub.remove(tab) : hub.add(tab));
  document.addEventListener('visibilitychange', join);
  join();
  return () => hub.again();
}
