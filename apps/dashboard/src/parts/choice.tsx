/** A drop-down that stores its value in the URL. It is a native `select`, so it works on every device. */
import { type ReactNode, useMemo } from 'react';
import { useSearchParams } from 'wouter';
import { withParam } from '../data/filter.js';
import { useMembers } from '../data/hooks.js';
import styles from './choice.module.css';

export interface ChoiceProps {
  /** Name of the query parameter. */
  readonly name: string;
  /** Label of the empty choice, such as `All zones`. */
  readonly all: string;
  readonly values: readonly string[];
  /** The query that a choice is added to. Default: that of the address. */
  readonly base?: () => URLSearchParams;
}

export function Choice({ name, all, values, base }: ChoiceProps): ReactNode {
  const [params, setParams] = useSearchParams();
  const value = params.get(name) ?? '';
  // The URL may name several values, or one that no longer exists.
  const options = value === '' || values.includes(value) ? values : [value, ...values];
  return (
    <select
      className={styles.choice}
      aria-label={all}
      value={value}
      onChange={({ target }) =>
        setParams((before) => withParam(base?.() ?? before, name, target.value), { replace: true })
      }
    >
      <option value="">{all}</option>
      {options.map((option) => (
        <option key={option}>{option}</option>
      ))}
    </select>
  );
}

/** Drop-downs that filter by service and by zone. */
export function ServiceAndZone(): ReactNode {
  const members = useMembers();
  const [services = [], zones = []] = useMemo(
    () => (['service', 'zone'] as const).map((part) => [...new Set(members.map((one) => one[part]))].toSorted()),
    [members],
  );
  return (
    <>
      <Choice name="service" all="All services" values={services} />
      <Choice name="zone" all="All zones" values={zones} />
    </>
  );
}
