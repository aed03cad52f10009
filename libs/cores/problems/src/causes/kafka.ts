/** Coordinators and members may lose the same Kafka. That is one problem, described as the members report it. */
import type { Problem } from '@muster/contracts';
import { TOGETHER_MS } from '@muster/reports';
import type { Facts, Finding } from '../find/facts.js';

const BUS_KEY = 'cluster/bus';

const isKafka = ({ cause }: Finding): boolean => cause?.kind === 'dependency' && cause.product === 'Kafka';

/** Clients name a cluster after the broker that they reached first, so those that fail together count as one. */
export function withOneKafka(
  found: readonly Finding[],
  { bus, kafkas }: Facts,
  before: readonly Problem[],
): { readonly found: readonly Finding[]; readonly merged: ReadonlyMap<string, string> } {
  const earlier = before.find(isKafka);
  const [first, ...others] = found
    .filter(isKafka)
    .sort((a, b) => Number(b.cause?.name === earlier?.cause?.name) - Number(a.cause?.name === earlier?.cause?.name));
  if (first === undefined) return { found, merged: new Map() };
  const isTogether = (sinceUnixMs: number): boolean =>
    Math.abs(sinceUnixMs - (earlier ?? first).openedAtUnixMs) <= TOGETHER_MS;
  const wasAffected = ({ affected = [] }: Finding): boolean =>
    affected.every(({ key }) => earlier?.affected?.some((one) => one.key === key));
  const brokers = [first, ...others.filter((one) => isTogether(one.openedAtUnixMs) || wasAffected(one))];
  const isBus = bus?.isKafka === true && isTogether(bus.sinceUnixMs);
  const key = earlier?.key ?? (isBus ? BUS_KEY : first.key);
  const watched = kafkas.filter(({ sinceUnixMs }) => isTogether(sinceUnixMs)).map(({ name }) => `kafka/${name}`);
  const merged = new Set([key, ...brokers.map((one) => one.key), ...watched, ...(isBus ? [BUS_KEY] : [])]);
  const all = brokers.flatMap((one) => one.affected ?? []);
  const affected = all
    .filter((one, at) => all.findIndex((other) => other.key === one.key) === at)
    .map((one) => (merged.has(one.through) ? { ...one, through: key } : one));
  const more = brokers.slice(1).map(({ title, reason }) => `${title}: ${reason}`);
  const reason = [first.reason, isBus ? 'The leading coordinator cannot reach Kafka either.' : '', ...more].join(' ');
  return {
    found: [
      { ...first, key, kind: isBus ? 'bus' : first.kind, reason, affected },
      ...found.filter((one) => !merged.has(one.key)),
    ],
    merged: new Map([...merged].filter((one) => one !== key).map((one) => [one, key])),
  };
}
