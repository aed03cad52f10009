/** The fields of each kind of silence. `request.ts` reads them by their names. */
import type { Problem } from '@muster/contracts';
import { type ReactNode, useState } from 'react';
import { useMembers } from '../../data/hooks.js';
import { useDependencies } from '../../data/sources.js';
import { Field, Select } from '../button.js';
import styles from './silences.module.css';
import { subjectOf } from './texts.js';

const DAYS = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'];
const WHEN = Object.entries({ now: 'Once, from now', later: 'Once, later', daily: 'Every day', weekly: 'Every week' });
const EXPECTED_MINUTES = Object.entries({
  0: 'Until it grows',
  1440: 'At most 1 day',
  10_080: 'At most 1 week',
  43_200: 'At most 30 days',
});
const MUTE_MINUTES = Object.entries({ 60: '1 hour', 1440: '1 day', 10_080: '1 week' });
const MAINTENANCE_MINUTES_MAX = 30 * 24 * 60;
const HOSTS = 'a pattern of hosts';

export const KeyField = ({ of }: { readonly of: Problem }): ReactNode => (
  <input type="hidden" name="key" value={of.key} />
);

export const MuteFields = (): ReactNode => <Select label="For how long" name="minutes" options={MUTE_MINUTES} />;

/** Without a problem, for a pattern of hosts. */
export function ExpectedFields({ of }: { readonly of?: Problem }): ReactNode {
  const [isOfHosts, setIsOfHosts] = useState(of === undefined);
  // The choices stay as they were read, also if the problem changes meanwhile.
  const [symptoms] = useState(of?.symptoms?.length ? of.symptoms : [{ id: '', title: of?.title ?? '' }]);
  const address = of?.key.startsWith('dependency/') ? subjectOf(of.key) : undefined;
  const options = symptoms.map(({ id, title }): [string, string] => [id, title]);
  if (address !== undefined) options.push([HOSTS, 'Failures of all hosts that match a pattern']);
  return (
    <>
      {of && <KeyField of={of} />}
      {of && (
        <Select
          label="What is expected"
          name="symptom"
          options={options}
          onChange={({ target }) => setIsOfHosts(target.value === HOSTS)}
        />
      )}
      {isOfHosts && (
        <Field label="Hosts, such as *.example.com" name="hosts" defaultValue={address} maxLength={260} required />
      )}
      <Select label="For how long" name="minutes" options={EXPECTED_MINUTES} />
    </>
  );
}

/** `subjectKey`: the choice to begin with. */
export function MaintenanceFields({ subjectKey = '' }: { readonly subjectKey?: string }): ReactNode {
  const [when, setWhen] = useState('now');
  const { timeZone } = new Intl.DateTimeFormat().resolvedOptions();
  const dependencies = useDependencies()?.dependencies ?? [];
  const subjects = new Map([
    [subjectKey, subjectOf(subjectKey) || 'Choose…'],
    ...dependencies.filter(({ externalOf }) => externalOf === undefined).map(({ key, name }) => [key, name] as const),
    ...useMembers().map(({ service }) => [`service/${service}`, service] as const),
  ]);
  return (
    <>
      <Select label="Service or dependency" name="key" options={[...subjects]} required />
      <div className={styles.pair}>
        <Select label="When" name="when" options={WHEN} onChange={({ target }) => setWhen(target.value)} />
        <Field
          label="Length in minutes"
          name="minutes"
          type="number"
          min={1}
          max={MAINTENANCE_MINUTES_MAX}
          defaultValue={60}
          required
        />
      </div>
      {when === 'later' && <Field label={`Begins (${timeZone})`} name="from" type="datetime-local" required />}
      {when === 'weekly' && <Days />}
      {(when === 'daily' || when === 'weekly') && (
        <div className={styles.pair}>
          <Field label="Begins at" name="time" type="time" required />
          <Field label="Time zone" name="timeZone" defaultValue={timeZone} required />
        </div>
      )}
    </>
  );
}

function Days(): ReactNode {
  const [count, setCount] = useState(0);
  return (
    <div className={styles.days} role="group" aria-label="Days">
      {DAYS.map((day) => (
        <label key={day}>
          <input
            type="checkbox"
            name="days"
            value={day.toLowerCase()}
            ref={(box) => box?.setCustomValidity(count === 0 ? 'Choose at least one day.' : '')}
            onChange={({ target }) => setCount(count + (target.checked ? 1 : -1))}
          />
          {day}
        </label>
      ))}
    </div>
  );
}
