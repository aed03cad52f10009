/** Who may hold what others wait for. Clients cannot see a server's locks or load, so a suspect changes no cause. */
import type { Holder, OpenTransaction, Usage } from '@muster/contracts';
import { type Calls, demandOf, servicesOf, sumOf, type Target, TOGETHER_MS, WINDOW_MS } from '@muster/reports';
import { type Facts, freshReportOf, type Watched } from '../input/facts.js';
import { type Stall, tableOf } from './operations.js';

export type Blocker = OpenTransaction & { readonly from: Calls['from']; readonly operation: string };

/** Members report at different moments. */
const SKEW_MS = 2000;
const isRead = ({ operation }: Blocker): number => Number(/^SELECT \S+$/.test(operation));
const WRITE = /^(?:INSERT|UPDATE|DELETE|MERGE|REPLACE)/;

/** A transaction that has used the table, is older than the waits for it, and is not among them. */
export function blockerOf(
  { calls }: Target,
  { operations, table = tableOf(operations[0]?.of ?? '') }: Stall,
): Blocker | undefined {
  const isOfTable = (operation = ''): boolean => table !== undefined && tableOf(operation) === table;
  const waitedMs = Math.max(...operations.map(({ of, ms }) => (isOfTable(of) ? ms : 0)));
  // A reader holds up only a change of the table, and then everything waits behind that.
  const areWrites = operations.every(({ of }) => !isOfTable(of) || WRITE.test(of));
  return calls
    .flatMap(({ from, transactions = [] }) =>
      transactions
        .filter(({ ms, running }) => ms + SKEW_MS >= waitedMs && !isOfTable(running))
        .flatMap((one) => one.operations.filter(isOfTable).map((operation) => ({ ...one, from, operation }))),
    )
    .filter((one) => !areWrites || !isRead(one))
    .sort((a, b) => isRead(a) - isRead(b) || b.ms - a.ms)[0];
}

/** The route that holds the most connections of these pools. */
export function holderOf(calls: readonly Calls[]): Holder | undefined {
  const all = calls.flatMap(({ holders = [] }) => holders).sort((a, b) => b.ms - a.ms);
  const of = sumOf(calls, ({ holders }) => holders?.[0]?.of);
  return [...Map.groupBy(all, ({ route }) => route).values()]
    .flatMap((own) => {
      const sum = (field: 'n' | 'idle' | 'ended'): number => sumOf(own, (one) => one[field]);
      return own[0] ? { ...own[0], of, n: sum('n'), idle: sum('idle'), ended: sum('ended') } : [];
    })
    .sort((a, b) => b.n - a.n)[0];
}

/** Calls in a window. */
export interface Overloader extends Readonly<Record<'now' | 'before' | 'ofOthers', number>> {
  readonly service: string;
}

/** The one service whose calls had jumped when the trouble began, by more than all others make. */
export function overloaderOf({ calls }: Target, agoMs: number, facts: Facts): Overloader | undefined {
  const beganMs = (facts.reports?.nowMs ?? 0) - agoMs;
  const jumped = calls.flatMap((one) => {
    const jump = freshReportOf(one.from, facts)?.jumps?.of(one.to);
    // A jump takes up to a window to show.
    return jump && jump.atMs <= beganMs + WINDOW_MS && jump.atMs >= beganMs - TOGETHER_MS ? { ...one, ...jump } : [];
  });
  const [service, another] = servicesOf(jumped);
  if (service === undefined || another !== undefined || servicesOf(calls).length < 2) return undefined;
  const now = sumOf(calls, (one) => (one.from.service === service ? demandOf(one) : 0));
  const [added, ofOthers] = [sumOf(jumped, (one) => demandOf(one) - one.before), sumOf(calls, demandOf) - now];
  return added > ofOthers ? { service, now, before: now - added, ofOthers } : undefined;
}

/** The route whose own code takes most of the time in which these event loops are busy. */
export function busiestOf(members: readonly Watched[], facts: Facts): Usage['busiest'] {
  const all = members.flatMap((one) => facts.reports?.of(one)?.busiest ?? []);
  const busyMs = sumOf(all, (one) => one.busyMs);
  return Array.from(
    Map.groupBy(all, ({ route }) => route),
    ([route, own]) => ({ route, busyMs, n: sumOf(own, ({ n }) => n), ms: sumOf(own, ({ ms }) => ms) }),
  ).find(({ ms }) => ms > busyMs / 2);
}
