/** Other people's servers, such as customers' webhooks. They count only together. Pure. */
import type { CallTarget, Topology } from '@muster/contracts';

export const ownDependenciesOf = ({ observed }: Topology): CallTarget[] =>
  observed?.dependencies.filter(({ externalOf }) => externalOf === undefined) ?? [];

/** By the service that calls them. */
export const externalHostsOf = (topology: Topology | undefined): Map<string, CallTarget[]> =>
  Map.groupBy(
    topology?.observed?.dependencies.filter(({ externalOf }) => externalOf !== undefined) ?? [],
    ({ externalOf = '' }) => externalOf,
  );
