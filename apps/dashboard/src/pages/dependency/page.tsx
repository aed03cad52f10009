/** One database, broker or other server, as its callers see it. */
import { hasKey } from '@muster/explain';
import type { ReactNode } from 'react';
import { Redirect, useSearchParams } from 'wouter';
import { shapeOf } from '../../data/problems.js';
import { useProblems } from '../../data/sources.js';
import { Columns, Page } from '../../parts/page.js';
import {
  PerformanceNotes,
  PerformanceSections,
  RangeChoice,
  usePerformance,
} from '../../parts/performance/performance.js';
import { ClosedProblems, ProblemList } from '../../parts/problems.js';
import { Callers } from '../service/observed.js';

export function DependencyPage(): ReactNode {
  // Keys name this machine `localhost`, however its callers spell it.
  const address = (useSearchParams()[0].get('address') ?? '').replace(/^(127\.0\.0\.1|\[::1\]):/, 'localhost:');
  return address === '' ? <Redirect to="/topology" replace /> : <Dependency address={address} />;
}

function Dependency({ address }: { readonly address: string }): ReactNode {
  const key = `dependency/${address}`;
  const [performance, all] = [usePerformance(key), useProblems()];
  const [open = [], closed = []] = [all?.problems, all?.closed].map((some) =>
    some?.filter((one) => hasKey(one, key) || one.dependencies?.includes(key)),
  );
  const name = performance?.name ?? address;
  const own = open.find((problem) => problem.key === key);
  return (
    <Page
      title={name}
      status={own && [shapeOf(own), own.severity]}
      about={<p>Its callers measure these figures, so they include the network.</p>}
      actions={performance && <RangeChoice />}
    >
      <ProblemList of={all && { ...all, problems: open, omittedCount: 0 }} />
      {performance && <PerformanceSections of={performance} problems={[...open, ...closed]} />}
      <Columns
        aside={
          <PerformanceNotes of={performance}>
            <ClosedProblems title="Earlier problems" of={closed} />
          </PerformanceNotes>
        }
      >
        <Callers targetKey={key} />
      </Columns>
    </Page>
  );
}
