/** What stands in place of a problem that the page does not have. It never says that the problem is over. */
import type { ClusterProblems } from '@muster/contracts';
import { findProblem } from '@muster/explain';
import type { ReactNode } from 'react';
import { problemLink } from '../../data/links.js';
import { Page, Section } from '../../parts/page.js';
import { type Absence, MISSING_HEADINGS } from './heading.js';
import { Places } from './place-list.js';
import { placesOfKey } from './places.js';

interface MissingProps {
  readonly requestedKey: string;
  readonly absence: Absence;
  readonly all: ClusterProblems | undefined;
}

export function MissingProblem({ requestedKey: key, absence, all }: MissingProps): ReactNode {
  const latest = all && findProblem(all, key);
  return (
    <Page title="Problem" {...MISSING_HEADINGS[absence]}>
      <Section title="Related pages">
        <Places
          of={[
            ...(latest === undefined ? [] : [[problemLink(key), `The latest problem of ${key}`] as const]),
            [`/problems?key=${encodeURIComponent(key)}`, `The past problems of ${key}`],
            ...placesOfKey(key),
          ]}
        />
      </Section>
    </Page>
  );
}
