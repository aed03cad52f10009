/** Chooses the period or the moment. */
import type { Period } from '@muster/contracts';
import { type ReactNode, useState } from 'react';
import { Link, useLocation, useSearchParams } from 'wouter';
import { nowUnixMs } from '../../data/clock.js';
import { Button, Field, Segments } from '../../parts/button.js';
import { checkPeriod } from './check-period.js';
import { fieldValue, FROM_DEFAULT, historyHref, iso, presets } from './address.js';
import styles from './controls.module.css';

type Fields = readonly (readonly [name: 'from' | 'to' | 'at', label: string, unixMs: number])[];

/** In ISO 8601, by the name of the field. */
type Times = Readonly<Record<string, string>>;

interface ControlsProps {
  readonly period: Period | undefined;
  /** The page chose the period, so no preset is current. */
  readonly isFitted?: boolean;
}

export function Controls({ period, isFitted = false }: ControlsProps): ReactNode {
  const [params] = useSearchParams();
  const [open, setOpen] = useState<'period' | 'moment' | null>(null);
  const { fromUnixMs = nowUnixMs(), toUnixMs = nowUnixMs() } = period ?? {};
  const current = params.has('at') || isFitted ? '' : `${params.get('from') ?? FROM_DEFAULT} ${params.get('to') ?? ''}`;
  const toggle = (form: typeof open, label: string): ReactNode => (
    <button type="button" aria-expanded={open === form} onClick={() => setOpen(open === form ? null : form)}>
      {label}
    </button>
  );
  const close = (): void => setOpen(null);
  const [, go] = useLocation();
  const show = (times: Times): void => {
    go(historyHref(params, { at: '', ...times }));
    close();
  };
  return (
    <div>
      <Segments label="Period">
        {presets(nowUnixMs()).map(({ label, from, to }) => (
          <Link
            key={label}
            href={historyHref(params, { from, to, at: '' })}
            aria-current={current === `${from} ${to}` ? 'true' : undefined}
            onClick={close}
          >
            {label}
          </Link>
        ))}
        {toggle('period', 'Other period…')}
        {toggle('moment', 'Who was up at…')}
      </Segments>
      {open === 'period' ? (
        <TimeForm
          onShow={show}
          fields={[
            ['from', 'From', fromUnixMs],
            ['to', 'To', toUnixMs],
          ]}
        />
      ) : null}
      {open === 'moment' ? <TimeForm onShow={show} fields={[['at', 'Date and time', toUnixMs]]} /> : null}
    </div>
  );
}

export function TimeForm({
  fields,
  onShow,
}: {
  readonly fields: Fields;
  readonly onShow: (times: Times) => void;
}): ReactNode {
  // A refresh of the page's data must not change the fields while somebody types.
  const [initial] = useState(fields);
  const submit = (form: FormData): void => {
    const times = initial.map(([name]) => [name, iso(Date.parse(form.get(name) as string))] as const);
    onShow(Object.fromEntries(times));
  };
  return (
    <form className={styles.form} action={submit} onInput={({ currentTarget }) => checkPeriod(currentTarget)}>
      {initial.map(([name, label, unixMs]) => (
        <Field
          key={name}
          name={name}
          label={label}
          type="datetime-local"
          step={1}
          max="9999-01-01T00:00"
          required
          defaultValue={fieldValue(unixMs)}
        />
      ))}
      <Button type="submit" kind="main">
        Show
      </Button>
    </form>
  );
}
