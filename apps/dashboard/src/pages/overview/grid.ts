/** Members as a table: services down, zones across. Pure. */
import type { Member } from '../../live/brief-message.js';

export interface Share {
  readonly name: string;
  readonly serving: number;
  readonly total: number;
}
export interface Row extends Share {
  /** Names of its members in each column, in their order. */
  readonly cells: readonly (readonly string[])[];
}
export interface Grid {
  readonly zones: readonly Share[];
  readonly rows: readonly Row[];
  readonly size: 'named' | 'usual' | 'small';
}

/** The largest member counts for named tiles and for shapes of the usual size. */
const NAMED_MAX = 16;
const USUAL_MAX = 300;
/** More zones than fit side by side share one column. */
const ZONES_MAX = 6;

/** `members` are in the order of their names, and stay in it. */
export function gridOf(members: readonly Member[], takers: ReadonlySet<string>): Grid {
  const shareOf = (name: string, own: readonly Member[]): Share => ({
    name,
    serving: own.filter(({ nodeId }) => takers.has(nodeId)).length,
    total: own.length,
  });
  const names = [...new Set(members.map(({ zone }) => zone))].toSorted();
  const isSplit = names.length <= ZONES_MAX;
  const zones = isSplit ? names : [`${names.length} zones`];
  const columnOf = new Map(names.map((zone, at) => [zone, isSplit ? at : 0]));
  const services = Map.groupBy(members, ({ service }) => service);
  const rows = [...services].map(([service, own]) => {
    const cells: string[][] = zones.map(() => []);
    for (const { nodeId, zone } of own) cells[columnOf.get(zone) ?? 0]?.push(nodeId);
    return { ...shareOf(service, own), cells };
  });
  return {
    zones: zones.map((zone) => shareOf(zone, isSplit ? members.filter((one) => one.zone === zone) : members)),
    rows: rows.toSorted((a, b) => (a.name < b.name ? -1 : 1)),
    size: members.length <= NAMED_MAX ? 'named' : members.length <= USUAL_MAX ? 'usual' : 'small',
  };
}
