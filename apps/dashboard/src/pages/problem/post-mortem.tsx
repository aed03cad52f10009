/** What a post-mortem needs of a problem: its timeline, and all of it as Markdown. */
import type { Problem } from '@muster/contracts';
import { listTimeline, problemMarkdown } from '@muster/explain';
import { type ReactNode, useState } from 'react';
import { Button } from '../../parts/button.js';
import { copyText } from '../../parts/copy.js';
import { Section } from '../../parts/page.js';
import { formatClock, formatDay } from '../../parts/time.js';
import styles from './page.module.css';

const isoOf = (unixMs: number): string => new Date(unixMs).toISOString();

export function Timeline({ problem }: { readonly problem: Problem }): ReactNode {
  const [isWhole, setIsWhole] = useState(false);
  const all = listTimeline(problem);
  // The summary has named those affected, so their entries wait behind a button.
  const timeline = isWhole ? all : all.filter(({ kind }) => kind !== 'affected');
  const days = timeline.map(({ atUnixMs }) => formatDay(atUnixMs));
  return all.length === 0 ? null : (
    <Section
      title="Timeline"
      more={timeline.length < all.length && <Button onClick={() => setIsWhole(true)}>Show all</Button>}
    >
      <ol className={styles.timeline}>
        {timeline.map(({ atUnixMs, kind, text }, at) => (
          <li key={at}>
            <time dateTime={isoOf(atUnixMs)}>
              {days[at] === days[at - 1] ? '' : `${days[at]}, `}
              {formatClock(atUnixMs)}
            </time>
            {kind === 'opened' ? <b>{text === problem.title ? 'Opened' : text}</b> : <span>{text}</span>}
          </li>
        ))}
      </ol>
    </Section>
  );
}

export function CopyMarkdown({ problem }: { readonly problem: Problem }): ReactNode {
  const [last, setLast] = useState<{ text: string; isCopied: boolean } | null>(null);
  async function onClick(): Promise<void> {
    const text = `${problemMarkdown(problem, isoOf)}\n`;
    setLast({ text, isCopied: await copyText(text) });
  }
  return (
    <div className={styles.copy}>
      <Button onClick={() => void onClick()}>Copy as Markdown</Button>
      <span aria-live="polite">{last && (last.isCopied ? 'Copied.' : 'The browser refused. Copy it from here:')}</span>
      {last === null || last.isCopied ? null : (
        <textarea aria-label="Markdown" readOnly rows={8} value={last.text} onFocus={({ target }) => target.select()} />
      )}
    </div>
  );
}
