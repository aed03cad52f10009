/** Says where the members of a problem are from, if environments or programs are mixed. */
import { formatNames } from '@muster/explain';
import { type Mixture, mixtureAround, mixturesOf, originOf, type Tagged } from '@muster/membership';
import type { Facts } from '../input/facts.js';
import type { Cause } from '../links/cause.js';
import { only } from '../symptoms/symptom.js';
import { cut, type Description, idsOf } from './description.js';

type Process = Tagged & { readonly nodeId: string };

const LENGTH_MAX = { title: 80, reason: 200 };
/** All findings of one evaluation share them. */
const known = new WeakMap<Facts, readonly Mixture[]>();

/** A process that crashes at start is no member. It has no port yet, so its program is not compared. */
const crashedIn = ({ reports }: Facts): Process[] =>
  (reports?.crashes ?? []).flatMap(({ nodeId, service, tags = {}, isAtStart }) =>
    isAtStart ? { nodeId, service, tags, httpUrl: null } : [],
  );

function mixturesIn(facts: Facts): readonly Mixture[] {
  const mixtures = known.get(facts) ?? [
    ...mixturesOf(facts.members),
    ...(facts.reports?.crashes.some(({ isAtStart }) => isAtStart)
      ? mixturesOf([...facts.members, ...crashedIn(facts)]).filter(({ kind }) => kind !== 'program')
      : []),
  ];
  known.set(facts, mixtures);
  return mixtures;
}

/** The title names an origin only if all have it. `spread` is a symptom, because whoever read "in staging" must hear of more. */
export function originWordsOf(
  members: NonNullable<Description['members']>,
  causes: readonly Cause[],
  facts: Facts,
): Record<'title' | 'reason', string> & { readonly spread?: string } {
  const mixtures = mixturesIn(facts);
  if (mixtures.length === 0) return { title: '', reason: '' };
  const crashes = causes.flatMap(({ symptoms }) => only('crash', symptoms)).map(({ crash }) => crash);
  const nodeIds = new Set(idsOf([...members, ...crashes]));
  const origins = new Map<string, string>();
  for (const one of [...facts.members, ...crashedIn(facts)]) {
    const mixture = nodeIds.has(one.nodeId) && mixtureAround(one, mixtures);
    if (mixture) origins.set(one.nodeId, originOf(one, mixture));
  }
  const groups = [...Map.groupBy(origins.keys(), (nodeId) => origins.get(nodeId))];
  if (groups.length === 1 && origins.size === nodeIds.size)
    return { title: ` (${cut(groups[0]?.[0] ?? '', LENGTH_MAX.title)})`, reason: '' };
  const sentences = groups.map(
    ([origin, ids]) => `${formatNames(ids, 2)} ${ids.length === 1 ? 'runs' : 'run'} ${origin}.`,
  );
  const spread = groups.length > 1 && {
    spread: `It affects members ${formatNames(groups.map(([origin = '']) => origin))}`,
  };
  return { title: '', reason: cut(sentences.join(' '), LENGTH_MAX.reason), ...spread };
}
