/** The filters of the logs page. Each is a parameter of the address. On a phone, all but text and time wait behind a button. */
import type { StoredLog } from '@muster/contracts';
import { plain } from '@muster/explain';
import { type FormEvent, type ReactNode, useEffect, useRef, useState } from 'react';
import { Link, useSearchParams } from 'wouter';
import { toggled, withParam } from '../../data/filter.js';
import { useMembers } from '../../data/hooks.js';
import { useRead } from '../../data/reads.js';
import { Button, BUTTON_CLASS, Segments } from '../../parts/button.js';
import { Choice } from '../../parts/choice.js';
import styles from './page.module.css';
import { LEVELS } from './records.js';
import { TimeChoice } from './time-choice.js';

const TEXT_LENGTH_MAX = 200;

interface FiltersProps {
  /** The loaded records. Their services are offered too, because another database may hold them. */
  readonly rows: readonly StoredLog[];
}

export function Filters({ rows }: FiltersProps): ReactNode {
  const [params, setParams] = useSearchParams();
  const [isOpen, setIsOpen] = useState(false);
  const stored =
    useRead<{ services: string[] }>('/api/logs/services', { subject: null, absentAt: [404] }).value?.services ?? [];
  const services = [...new Set([...[...useMembers(), ...rows].map(({ service }) => service), ...stored])].toSorted();
  const text = params.get('q') ?? '';
  const field = useRef<HTMLInputElement>(null);
  // The field follows the address, and keeps the focus.
  useEffect(() => {
    if (field.current !== null) field.current.value = text;
  }, [text]);
  /** Text that is typed but not sent yet applies with the next filter, so that the rows always fit the fields. */
  const typed = (): URLSearchParams => withParam(params, 'q', field.current?.value.trim() ?? text);
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    setParams(typed());
  };
  const chip = (name: string, label: string): ReactNode =>
    params.get(name) ? (
      <Button
        className={styles.chip}
        title="Remove this filter"
        onClick={() => setParams(withParam(typed(), name, ''))}
      >
        {label} {plain(params.get(name) ?? '')} ✕
      </Button>
    ) : null;
  const usedCount = ['level', 'service', 'member', 'trace'].filter((name) => params.get(name)).length;
  return (
    <div className={styles.filters}>
      <form className={styles.search} role="search" aria-label="Logs" onSubmit={submit}>
        <input ref={field} type="search" aria-label="Text" placeholder="Search the text" maxLength={TEXT_LENGTH_MAX} />
        <Button type="submit">Search</Button>
      </form>
      <TimeChoice base={typed} />
      <Button className={styles.opener} aria-expanded={isOpen} onClick={() => setIsOpen(!isOpen)}>
        Filters{usedCount > 0 && ` (${usedCount})`}
      </Button>
      <div className={styles.others}>
        <Segments label="Levels">
          {LEVELS.map((level) => (
            <button
              key={level}
              type="button"
              aria-pressed={params.get('level')?.split(',').includes(level) ?? false}
              onClick={() => setParams(toggled(typed(), 'level', level), { replace: true })}
            >
              {level}
            </button>
          ))}
        </Segments>
        {chip('member', 'Source') ?? <Choice name="service" all="All services" values={services} base={typed} />}
        {chip('trace', 'Trace')}
        {params.size > (params.has('live') ? 1 : 0) ? (
          <Link className={BUTTON_CLASS} href="/logs">
            Clear filters
          </Link>
        ) : null}
      </div>
    </div>
  );
}
