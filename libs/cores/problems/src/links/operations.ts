/** Whether the trouble of a database lies in the operations on one table, or in all of them. */
import type { TroubledOperation } from '@muster/contracts';
import { type Calls, CLEAR_SHARE, GROWN_TIMES, HANDFUL, stateOf, sumOf, type Target } from '@muster/reports';
import { type Facts, freshReportOf } from '../input/facts.js';
import { meanMsOf } from './added-time.js';

/** Whose work it is. */
export interface Owned {
  readonly service: string;
  readonly route?: string | undefined;
}

/** The recent calls of one operation, in all members of a service. */
export interface Timed extends Owned, Readonly<Record<'n' | 'ms', number>> {
  readonly of: string;
  /** Only if it takes clearly longer now. */
  readonly usualMs: number | undefined;
}

export interface Stall {
  /** By operation and service, the commonest first. */
  readonly operations: readonly (TroubledOperation & Owned)[];
  /** Set if most of them are on this table, and the server has answered later calls. */
  readonly table: string | undefined;
  /** Most of them were overtaken, or other services get their answers. */
  readonly isServerAlive: boolean;
}

export const tableOf = (operation: string): string | undefined => operation.split(' ')[1];
const keyOf = ({ service, of }: Pick<Timed, 'service' | 'of'>): string => `${service} ${of}`;
const troubleOf = ({ waiting, failed }: TroubledOperation): number => waiting + failed;

export function stallOf(target: Target): Stall {
  const all = target.calls
    .flatMap(({ troubled = [], from }) => troubled.map((one) => ({ ...one, service: from.service })))
    .sort((a, b) => b.ms - a.ms);
  const operations = [...Map.groupBy(all, keyOf).values()]
    .flatMap((own) => {
      const sum = (field: 'waiting' | 'overtaken' | 'failed'): number => sumOf(own, (one) => one[field]);
      return own[0]?.of
        ? { ...own[0], waiting: sum('waiting'), overtaken: sum('overtaken'), failed: sum('failed') }
        : [];
    })
    .sort((a, b) => troubleOf(b) - troubleOf(a));
  const waitingCount = sumOf(all, ({ waiting }) => waiting);
  const areMostOvertaken = (own: readonly TroubledOperation[]): boolean =>
    2 * sumOf(own, ({ overtaken }) => overtaken) > waitingCount;
  const [table] = [...Map.groupBy(operations, ({ of }) => tableOf(of))].find(([, own]) => areMostOvertaken(own)) ?? [];
  return { operations, table, isServerAlive: areMostOvertaken(all) || stateOf(target).isPartial };
}

/** The one with the most time first. */
export function timedOf(calls: readonly Calls[], facts: Facts): Timed[] {
  const all = calls
    .flatMap(({ from, to }) => {
      const { top = [] } = freshReportOf(from, facts)?.operations?.targets.find((one) => one.to === to) ?? {};
      return top.map((one) => ({ ...one, service: from.service }));
    })
    .sort((a, b) => b.ms - a.ms);
  return [...Map.groupBy(all, keyOf).values()]
    .flatMap((own) => {
      const [n, ms] = [sumOf(own, (one) => one.n), sumOf(own, (one) => one.ms)];
      const usualMs = sumOf(own, (one) => one.n * (one.usualMs ?? meanMsOf(one)));
      return own[0] ? { ...own[0], n, ms, usualMs: ms > GROWN_TIMES * usualMs ? usualMs / n : undefined } : [];
    })
    .sort((a, b) => b.ms - a.ms);
}

export interface SlowOperation {
  readonly slow: Timed;
  /** The mean of those on other tables. */
  readonly quickMs: number;
}

/**
 * The operation that is slow while most of those on other tables take less than `limitMs`. One that has always taken so
 * long counts only if it is of `routes`, because it may be as new as their slowdown.
 */
export function slowOperationOf(
  all: readonly Timed[],
  limitMs: number,
  routes: readonly string[],
): SlowOperation | undefined {
  const slower = all.filter(
    (one) => meanMsOf(one) > limitMs && (one.usualMs !== undefined || routes.includes(one.route ?? '')),
  );
  const [slow] = slower;
  if (!slow?.of) return undefined;
  // Unless its service gets some quick answers, the delay may lie on the way to the server.
  if (all.every((one) => one.service !== slow.service || meanMsOf(one) > limitMs)) return undefined;
  const isOwn = ({ of }: Timed): boolean => (tableOf(of) ?? of) === (tableOf(slow.of) ?? slow.of);
  // An overloaded server still answers BEGIN at once.
  const others = all.filter((one) => !isOwn(one) && (tableOf(one.of) !== undefined || tableOf(slow.of) === undefined));
  const quick = others.filter((one) => meanMsOf(one) <= limitMs);
  const count = sumOf(quick, ({ n }) => n);
  const isAlone = sumOf(slower, (one) => (isOwn(one) ? 0 : one.ms)) < CLEAR_SHARE * sumOf(slower, ({ ms }) => ms);
  if (!isAlone || count < Math.max(HANDFUL, sumOf(others, ({ n }) => n) / 2)) return undefined;
  return { slow, quickMs: sumOf(quick, ({ ms }) => ms) / count };
}

/** The operation that takes most of the time of these calls. */
export const mostOf = (all: readonly Timed[]): Timed | undefined =>
  all.find((one) => one.of !== '' && 2 * one.ms > sumOf(all, ({ ms }) => ms));
