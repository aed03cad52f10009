/** Warns of members that get no requests, and of environments or programs that are judged as one. */
import { type ComponentType, lazy, type ReactNode, Suspense, useMemo } from 'react';
import { distinctMixtures, mixturesOf } from '@muster/membership';
import { useMembers } from '../data/hooks.js';
import type { WarningsProps } from './mixture-warnings.js';

/** Few clusters need the texts, so they are no part of the first load. */
const Warnings = lazy<ComponentType<WarningsProps>>(() =>
  import('./mixture-warnings.js').then(
    ({ MixtureWarnings }) => ({ default: MixtureWarnings }),
    () => ({ default: () => null }),
  ),
);

export function Mixtures({ service }: { readonly service?: string }): ReactNode {
  const members = useMembers();
  const [mixtures, excluded] = useMemo(() => {
    const included = members.filter((member) => !member.excluded);
    return [distinctMixtures(mixturesOf(included, service)), members.filter((member) => member.excluded)] as const;
  }, [members, service]);
  return mixtures.length + excluded.length === 0 ? null : (
    <Suspense>
      <Warnings {...{ mixtures, excluded, service }} />
    </Suspense>
  );
}
