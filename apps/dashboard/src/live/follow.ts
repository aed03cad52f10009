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
  let again = (): void => send('again');
  // Each build names the file of the worker differently, so during an upgrade the next gateway may lack it.
  worker.addEventListener('error', () => (again = followAlone(tab)), { once: true });
  const send = (message: ToWorker): void => port.postMessage(message);
  port.addEventListener('message', ({ data }: MessageEvent<ToTab>) => tab(data));
  port.start();
  send('hello');
  addEventListener('pagehide', () => send('bye'));
  // A page restored from the back/forward cache has missed messages and must rejoin.
  addEventListener('pageshow', ({ persisted }) => persisted && send('hello'));
  return () => again();
}

function followAlone(tab: Tab): () => void {
  const hub = new Hub();
  const join = (): void => (document.hidden ? hub.remove(tab) : hub.add(tab));
  document.addEventListener('visibilitychange', join);
  join();
  return () => hub.again();
}
