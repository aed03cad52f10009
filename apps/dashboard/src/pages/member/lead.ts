/** Chooses the plot that explains a member's trouble. Pure. */
import { isConsumerCheck } from '@muster/explain';
import type { Member } from '../../live/brief-message.js';
import type { Plot, PlotKind } from '../../parts/trend-plots.js';

type Facts = Pick<Member, 'status' | 'failing' | 'worst'>;

/** By the cause of the mark `failing`, or the worst term of the score. The best plot comes first. */
const EXPLAINED_BY: Readonly<Record<string, readonly PlotKind[]>> = {
  errors: ['failed', 'errors'],
  unreached: ['failed'],
  served: ['failed'],
  slow: ['latency'],
  speed: ['latency'],
  stuck: ['lag'],
};

/** Null for a member that is well or gone. A plot that is missing or flat at zero gives way to the score. */
export function leadOf({ status, failing, worst }: Facts, plots: readonly Plot[]): Plot | 'silence' | null {
  if (status === 'SUSPECT') return 'silence';
  if (status === 'DOWN' || status === 'LEFT' || (status !== 'DEGRADED' && failing === undefined)) return null;
  const cause = failing?.cause ?? (isConsumerCheck(worst?.check ?? '') ? 'stuck' : (worst?.term ?? ''));
  const relevant = (EXPLAINED_BY[cause] ?? []).flatMap((kind) =>
    plots.filter((plot) => plot.kind === kind && plot.values.some(Boolean)),
  );
  return relevant[0] ?? plots.find(({ kind }) => kind === 'score') ?? null;
}
