/** A Muster member's description of itself, and its encoding as serf tags. Pure. */
import type { Resources } from '@muster/contracts';
import { fitInMeta, type Tags } from '../wire/tags.js';

/** Enough for a gateway to send requests to a member that no coordinator has seen. */
export interface Card {
  readonly cluster: string;
  /** The boot of the node, as in its heartbeats; gossip counts incarnations of its own. */
  readonly incarnation: number;
  readonly service: string;
  readonly zone: string;
  readonly httpUrl: string | null;
  readonly resources: Resources;
  readonly isDraining: boolean;
  readonly tags: Tags;
}

/** Keeps the user's tags apart from ours. */
const USER = 'tag.';

/** The user's tags are left out, all of them, when they do not fit. */
export function tagsOf(card: Card, nowUnixMs: number): { readonly tags: Tags; readonly isWhole: boolean } {
  const ours = {
    muster: card.cluster,
    boot: String(card.incarnation),
    role: card.service,
    zone: card.zone,
    cores: String(card.resources.cores),
    memory: String(card.resources.memoryBytes),
    at: String(nowUnixMs),
    ...(card.httpUrl === null ? {} : { url: card.httpUrl }),
    ...(card.isDraining ? { draining: '1' } : {}),
  };
  const users = Object.entries(card.tags).map(([name, value]) => [USER + name, value] as const);
  const all = { ...ours, ...Object.fromEntries(users) };
  return fitInMeta(all) ? { tags: all, isWhole: true } : { tags: ours, isWhole: false };
}

/** Null for a member that is not Muster's, such as an agent of serf. The values are not checked. */
export function cardOf(tags: Tags): Card | null {
  const { muster: cluster, boot, role: service, zone, url = null, cores, memory, draining } = tags;
  if (cluster === undefined || service === undefined || zone === undefined) return null;
  const users = Object.entries(tags).filter(([name]) => name.startsWith(USER));
  return {
    cluster,
    incarnation: Number(boot),
    service,
    zone,
    httpUrl: url,
    resources: { cores: Number(cores), memoryBytes: Number(memory) },
    isDraining: draining !== undefined,
    tags: Object.fromEntries(users.map(([name, value]) => [name.slice(USER.length), value])),
  };
}

/** When the tags were written, by their member's clock; NaN when they do not say. */
export const writtenAtUnixMs = (tags: Tags): number => Number(tags['at']);
