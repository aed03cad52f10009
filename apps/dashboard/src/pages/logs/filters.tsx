/** The filters of the logs page. Each is a parameter of the address. */
import type { StoredLog } from '@muster/contracts';
import { plain } from '@muster/explain';
import { type FormEvent, type ReactNode, useEffect, useRef } from 'react';
import { Link, useSearchParams } from 'wouter';
import { toggled, withParam } from '../../data/filter.js';
import { useMembers } from '../../data/hooks.js';
import { useRead } from '../../data/reads.js';
import { Button } from '../../parts/button.js';
import { Choice } from '../../parts/choice.js';
import { fieldValue, iso } from '../history/address.js';
import styles from './page.module.css';
import { LEVELS } from './records.js';

const TEXT_LENGTH_MAX = 200;

interface FiltersProps {
  readonly aroundUnixMs: number | null;
  /** The loaded records. Their services are offered too, because another database may hold them. */
  readonly rows: readonly StoredLog[];
}

export function Filters({ aroundUnixMs, rows }: FiltersProps): ReactNode {
  const [params, setParams] = useSearchParams();
  const stored =
    useRead<{ services: string[] }>('/api/logs/services', { subject: null, absentAt: [404] }).value?.services ?? [];
  const services = [...new Set([...[...useMembers(), ...rows].map(({ service }) => service), ...stored])].toSorted();
  const text = params.get('q') ?? '';
  const time = aroundUnixMs === null ? '' : fieldValue(aroundUnixMs);
  const fields = useRef<HTMLFormElement>(null);
  // The fields follow the address, and keep the focus.
  useEffect(() => {
    for (const input of fields.current?.querySelectorAll('input') ?? []) input.value = input.name === 'q' ? text : time;
  }, [text, time]);
  const submit = (event: FormEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const next = withParam(params, 'q', (form.get('q') as string).trim());
    const given = form.get('around') as string;
    // The field has whole seconds: unless it was changed, the exact moment stays.
    const isSame = Date.parse(given) === Date.parse(time);
    setParams(isSame ? next : withParam(next, 'around', given && iso(Date.parse(given))));
  };
  /** Text that is typed but not sent yet applies with the next filter, so that the rows always fit the fields. */
  const typed = (): URLSearchParams =>
    withParam(params, 'q', fields.current?.querySelector('input')?.value.trim() ?? text);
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
  return (
    <form ref={fields} className={styles.filters} role="search" aria-label="Logs" onSubmit={submit}>
      <input
        name="q"
        type="search"
        aria-label="Text"
        placeholder="Text in a message or an attribute"
        maxLength={TEXT_LENGTH_MAX}
      />
      <label>
        Around <input name="around" type="datetime-local" step={1} min="1971-01-01T00:00" max="9999-01-01T00:00" />
      </label>
      <Button type="submit">Search</Button>
      <div>
        <span className={styles.levels} role="group" aria-label="Levels">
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
        </span>
        {chip('member', 'Source') ?? <Choice name="service" all="All services" values={services} base={typed} />}
        {chip('trace', 'Trace')}
        {params.size > (params.has('live') ? 1 : 0) ? <Link href="/logs">Clear filters</Link> : null}
      </div>
    </form>
  );
}
