/** A command from the advice, with a button that copies it. */
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { Button } from '../../parts/button.js';
import { copyText } from '../../parts/copy.js';
import styles from './summary.module.css';

const CONFIRMATION_MS = 3000;

export function Command({ text }: { readonly text: string }): ReactNode {
  const [outcome, setOutcome] = useState<'copied' | 'refused' | null>(null);
  const code = useRef<HTMLElement>(null);
  useEffect(() => {
    if (outcome !== 'copied') return undefined;
    const timer = setTimeout(() => setOutcome(null), CONFIRMATION_MS);
    return () => clearTimeout(timer);
  }, [outcome]);
  async function copy(): Promise<void> {
    // Safari runs the copy command only while something is selected.
    if (code.current !== null) getSelection()?.selectAllChildren(code.current);
    const isCopied = await copyText(text);
    if (isCopied) getSelection()?.removeAllRanges();
    setOutcome(isCopied ? 'copied' : 'refused');
  }
  return (
    <div className={styles.command}>
      {/* A long command scrolls, so the keyboard has to reach it. */}
      <code ref={code} tabIndex={0}>
        {text}
      </code>
      <Button aria-live="polite" onClick={() => void copy()}>
        {outcome === 'copied' ? 'Copied' : 'Copy'}
      </Button>
      {outcome === 'refused' && <p role="alert">The browser did not allow copying. Copy the selected text by hand.</p>}
    </div>
  );
}
