/** One database, broker or other server, as its callers see it. */
import { hasKey } from '@muster/explain';
import type { ReactNode } from 'react';
import { useSearchParams } from 'wouter';
import { useProblems } from '../../data/sources.js';
import { Columns, Page } from '../../parts/page.js';
import { PerformanceNotes, PerformanceSections, usePerformance } from '../../parts/performance/performance.js';
import { ClosedProblems, ProblemList } from '../../parts/problems.js';
import { Callers } from '../service/observed.js';

export function DependencyPage(): ReactNode {
  // Keys name this machine `localhost`, however its callers spell it.
  const address = (useSearchParams()[0].get('address') ?? '').replace(/^(127\.0\.0\.1|\[::1\]):/, 'localhost:');
  const key = `dependency/${address}`;
  const [performance, all] = [usePerformance(key), useProblems()];
  const [open = [], closed = []] = [all?.problems, all?.closed].map((some) =>
    some?.filter((one) => hasKey(one, key) || one.dependencies?.includes(key)),
  );
  const name = performance?.name ?? address;
  return (
    <Page
      title={name}
      headline={`${open.find((one) => one.key === key)?.title ?? name}.`}
      lead="Its callers measure these figures, so they include the network."
    >
      <Columns
        aside={
          <>
            <PerformanceNotes of={performance}>
              <ClosedProblems title="Earlier problems" of={closed} />
            </PerformanceNotes>
            <Callers targetKey={key} />
          </>
        }
      >
        <ProblemList of={all && { ...all, problems: open, omittedCount: 0 }} />
        <PerformanceSections of={performance} problems={[...open, ...closed]} />
      </Columns>
    </Page>
  );
}
