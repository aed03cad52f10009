/** One log record: a line that opens to show all its fields. */
import type { StoredLog } from '@muster/contracts';
import { memo, type ReactNode, useState } from 'react';
import { Link } from 'wouter';
import { useMember } from '../../data/hooks.js';
import { logsLink, memberLink } from '../../data/links.js';
import { formatExactMoment } from '../../parts/time.js';
import styles from './page.module.css';
import { hiddenMatchOf, isTraceId, lineOf, splitAtMatches, visible } from './records.js';

const TONES: Readonly<Record<string, string | undefined>> = {
  warn: styles.warn,
  error: styles.error,
  fatal: styles.error,
};

interface RowProps {
  readonly record: StoredLog;
  /** The text that was searched for. */
  readonly sought: string;
  readonly onOpen: (() => void) | undefined;
}

export const Row = memo(({ record, sought, onOpen }: RowProps): ReactNode => {
  const [isOpen, setIsOpen] = useState(false);
  const { time, level, service, source, message } = record;
  const hiddenMatch = hiddenMatchOf(record, sought);
  return (
    <li>
      <details onToggle={({ currentTarget }) => setIsOpen(currentTarget.open)}>
        <summary onClick={onOpen}>
          <time dateTime={time}>{formatExactMoment(Date.parse(time))}</time>
          <span className={TONES[level]}>{level}</span>
          <span>{lineOf(source.startsWith(service) ? source : `${service} · ${source}`)}</span>
          <code>
            <Marked text={lineOf(message)} sought={sought} />
          </code>
          {hiddenMatch !== '' && (
            <small>
              <Marked text={hiddenMatch} sought={sought} />
            </small>
          )}
        </summary>
        {isOpen ? <Fields record={record} sought={sought} /> : null}
      </details>
    </li>
  );
});

const Marked = ({ text, sought }: { readonly text: string; readonly sought: string }): ReactNode =>
  splitAtMatches(text, sought).map((part, at) => (at % 2 === 0 ? part : <mark key={at}>{part}</mark>));

function Fields({ record, sought }: Pick<RowProps, 'record' | 'sought'>): ReactNode {
  const { message, time, level, service, source, attributes, producerId, id } = record;
  const isMember = useMember(source) !== undefined;
  const aroundUnixMs = Date.parse(time);
  const fields = [
    ...Object.entries({ message, time, level, service, source }),
    ...Object.entries(attributes),
    ...Object.entries({ producerId, id }),
  ];
  return (
    <div className={styles.fields}>
      <dl>
        {fields.map(([name, value], at) => (
          <div key={at}>
            <dt>{visible(name)}</dt>
            <dd>
              {isTraceId(name, value) ? (
                <Link href={`/logs?trace=${value}`} title="All records of this trace">
                  {value}
                </Link>
              ) : (
                <Marked text={visible(String(value))} sought={sought} />
              )}
            </dd>
          </div>
        ))}
      </dl>
      <Link href={logsLink({ nodeId: source, service, aroundUnixMs })}>Records of this source around it</Link>
      <Link href={logsLink({ aroundUnixMs })}>All records around it</Link>
      {isMember ? <Link href={memberLink(source)}>Member {source}</Link> : null}
    </div>
  );
}
