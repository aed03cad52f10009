/** Keyboard shortcuts. `?` opens a list, where they can be switched off (WCAG 2.1.4). */
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { useLocation } from 'wouter';
import { Button } from '../parts/button.js';
import { PAGE } from '../paths.js';
import styles from './keys.module.css';
import { TABS } from './tabs.js';

const LIST: readonly (readonly [string, string])[] = [
  ['/', 'find a member or a service'],
  ...TABS.map(({ key, name }) => [`g, then ${key}`, name.toLowerCase()] as const),
  ['j and k', 'next and previous row'],
  ['arrows', 'move within the map; Enter opens'],
  ['Esc', 'clear the filter'],
  ['?', 'this list'],
];
/** Maximum time between `g` and the second key. Milliseconds. */
const PAIR_MS = 1500;
const KEY = 'muster-keys';

const isTyping = (target: EventTarget | null): boolean =>
  target instanceof HTMLElement && target.matches('input, select, textarea, [contenteditable]');

const areOff = (): boolean => {
  try {
    return localStorage.getItem(KEY) === 'off';
  } catch {
    return false;
  }
};

export function Keys(): ReactNode {
  const [, go] = useLocation();
  const [isListed, setIsListed] = useState(false);
  const goneAt = useRef(Number.NEGATIVE_INFINITY);
  useEffect(() => {
    const press = (event: KeyboardEvent): void => {
      if (event.ctrlKey || event.metaKey || event.altKey || isTyping(event.target)) return;
      if (event.key === '?') setIsListed(true);
      if (areOff() || document.querySelector('dialog[open]') !== null) return;
      const page =
        event.timeStamp - goneAt.current < PAIR_MS ? TABS.find(({ key }) => key === event.key)?.path : undefined;
      goneAt.current = event.key === 'g' ? event.timeStamp : Number.NEGATIVE_INFINITY;
      // Only lists have filters: elsewhere the query names the subject of the page.
      const here = location.pathname.slice(PAGE.length) || '/';
      if (page !== undefined) go(page);
      else if (event.key === '/') find(event);
      else if (event.key === 'j') step(1);
      else if (event.key === 'k') step(-1);
      else if (event.key === 'Escape' && location.search !== '' && TABS.some(({ path }) => path === here)) go(here);
    };
    addEventListener('keydown', press);
    return () => removeEventListener('keydown', press);
  }, [go]);
  return isListed ? <KeyList onClose={() => setIsListed(false)} /> : null;
}

function find(event: KeyboardEvent): void {
  event.preventDefault();
  document.getElementById('finder')?.focus();
}

/** Moves the focus to the next or previous row link. */
function step(by: number): void {
  const rows = [...document.querySelectorAll<HTMLElement>('main li > a, main tbody th a, main li > details > summary')];
  const at = rows.findIndex((row) => row === document.activeElement);
  rows[at === -1 ? (by > 0 ? 0 : rows.length - 1) : at + by]?.focus();
}

function KeyList({ onClose }: { readonly onClose: () => void }): ReactNode {
  const dialog = useRef<HTMLDialogElement>(null);
  const [isOff, setIsOff] = useState(areOff);
  useEffect(() => dialog.current?.showModal(), []);
  const turn = (): void => {
    try {
      localStorage.setItem(KEY, isOff ? 'on' : 'off');
    } catch {
      // Without storage, shortcuts stay on.
    }
    setIsOff(areOff());
  };
  return (
    <dialog ref={dialog} className={styles.dialog} aria-labelledby="keys" onClose={onClose}>
      <h1 id="keys">Keys</h1>
      <dl className={styles.list}>
        {LIST.map(([key, does]) => (
          <div key={key}>
            <dt>{key}</dt>
            <dd>{does}</dd>
          </div>
        ))}
      </dl>
      <p className={styles.actions}>
        <Button onClick={turn}>{isOff ? 'Switch single keys on' : 'Switch single keys off'}</Button>
        <Button kind="main" onClick={() => dialog.current?.close()}>
          Close
        </Button>
      </p>
    </dialog>
  );
}
