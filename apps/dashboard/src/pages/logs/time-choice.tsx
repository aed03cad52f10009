/** Chooses the time of the logs: any, the last so long, a period, or the records around a moment. */
import { type ReactNode, useState } from 'react';
import { useSearchParams } from 'wouter';
import { nowUnixMs } from '../../data/clock.js';
import choice from '../../parts/choice.module.css';
import { TimeForm } from '../history/controls.js';
import styles from './page.module.css';
import { AGES, rangeOf, withTime } from './range.js';
import { aroundOf, timeIn } from './records.js';

const HOUR_MS = 3_600_000;

/** `base`: the query that the choice is added to. */
export function TimeChoice({ base }: { readonly base: () => URLSearchParams }): ReactNode {
  const [params, setParams] = useSearchParams();
  const [form, setForm] = useState<'period' | 'moment' | null>(null);
  const [{ from = '', to }, aroundUnixMs] = [rangeOf(params), aroundOf(params)];
  const isAge = to === undefined && (from === '' || AGES.some(([age]) => age === from));
  const toUnixMs = timeIn(params, 'to') ?? nowUnixMs();
  function choose(value: string): void {
    const isForm = value === 'period' || value === 'moment';
    setForm(isForm ? value : null);
    if (!isForm) setParams(withTime(base(), { from: value }));
  }
  return (
    <>
      <select
        className={choice.choice}
        aria-label="Time"
        value={form ?? (isAge && aroundUnixMs === null ? from : 'chosen')}
        onChange={({ target }) => choose(target.value)}
      >
        <option value="">Any time</option>
        {AGES.map(([age, name]) => (
          <option key={age} value={age}>
            Last {name}
          </option>
        ))}
        <option value="chosen" hidden>
          {aroundUnixMs === null ? 'Chosen period' : 'Chosen moment'}
        </option>
        <option value="period">Other period…</option>
        <option value="moment">Around a time…</option>
      </select>
      {form !== null && (
        <div className={styles.times}>
          <TimeForm
            key={form}
            fields={
              form === 'moment'
                ? [['at', 'Around', aroundUnixMs ?? toUnixMs]]
                : [
                    ['from', 'From', timeIn(params, 'from') ?? toUnixMs - HOUR_MS],
                    ['to', 'To', toUnixMs],
                  ]
            }
            onShow={({ at = '', ...period }) => {
              setParams(withTime(base(), { around: at, ...period }));
              setForm(null);
            }}
          />
        </div>
      )}
    </>
  );
}
