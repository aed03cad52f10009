/** The scheduled jobs of a service, as a table. */
import type { JobStatus } from '@muster/contracts';
import { formatShort } from '@muster/explain';
import type { ReactNode } from 'react';
import { useEachSecond } from '../../data/hooks.js';
import { Section } from '../page.js';
import { type Column, Table, Toned } from '../table.js';
import { Moment } from '../time.js';

const TITLE = 'Scheduled jobs';

const COLUMNS: readonly Column<JobStatus>[] = [
  { name: TITLE, sortBy: ({ name }) => name, cell: (job) => <Name {...job} /> },
  { name: 'Last result', sortBy: ({ ended }) => ended?.atUnixMs, cell: (job) => <LastResult {...job} /> },
  { name: 'Next run', sortBy: ({ expectedAtUnixMs }) => expectedAtUnixMs, cell: (job) => <NextRun {...job} /> },
];

export const Jobs = ({ jobs }: { readonly jobs: readonly JobStatus[] }): ReactNode => (
  <Section title={TITLE} isQuiet>
    <Table rows={jobs} columns={COLUMNS} keyOf={({ name }) => name} />
  </Section>
);

const Name = ({ name, isRunning, startedAtUnixMs }: JobStatus): ReactNode => (
  <>
    {name.replace(/^job /, '')}
    {isRunning && startedAtUnixMs !== undefined && (
      <small>
        running since <Moment unixMs={startedAtUnixMs} />
      </small>
    )}
  </>
);

function LastResult({ ended }: JobStatus): ReactNode {
  if (ended === undefined) return 'none yet';
  return (
    <>
      {ended.isFailed ? <Toned tone="out">failed</Toned> : 'succeeded'}
      <small>
        <Moment unixMs={ended.atUnixMs} />, took {formatShort(ended.tookMs)}
      </small>
    </>
  );
}

function NextRun({ expectedAtUnixMs, isMissed, isRunning, schedule }: JobStatus): ReactNode {
  const hasPassed = useEachSecond((nowUnixMs) => nowUnixMs > (expectedAtUnixMs ?? Infinity));
  if (isRunning && hasPassed) return 'after this one';
  if (expectedAtUnixMs === undefined) return 'unknown';
  const moment = <Moment unixMs={expectedAtUnixMs} />;
  if (!isMissed) return schedule === 'learned' ? <>by {moment}</> : moment;
  return (
    <>
      <Toned tone="doubt">missed</Toned>
      <small>was due {moment}</small>
    </>
  );
}
