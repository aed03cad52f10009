/**
 * One query over several databases, as a step machine. The shell sends what `next` returns, reports each outcome with
 * `note`, and calls `next` again until `isDone`.
 *
 * A late request is hedged with another holder that is up to date. Holders that are behind or still filling are asked
 * only when no better one is left, so that a quick incomplete answer never wins over a slow complete one.
 */
import type { MissingParts } from '@muster/contracts';
import type { Holding } from './handover.js';
import { ALL_PARTS, holdersOf } from './placement.js';

/** A consumer that can be asked. Several may share one database. */
export interface Holder extends Omit<Holding, 'databases'> {
  /** 0..100, higher is better. */
  readonly healthScore: number;
  readonly isCurrent: boolean;
}

export interface PartQuery<H extends Holder> {
  readonly holder: H;
  readonly parts: readonly number[];
}

type State = 'sent' | 'late' | 'answered' | 'failed';

/** Scores are compared in steps of this size, so that one point does not draw all queries to one consumer. */
const SCORE_STEP = 10;

export class Scatter<H extends Holder> {
  private readonly holders: readonly H[];
  private readonly asks = new Map<PartQuery<H>, State>();

  /**
   * @param holders Among equally healthy ones, the earlier is preferred.
   * @param needed Number of different databases that must answer for each part.
   */
  constructor(
    holders: readonly H[],
    private readonly parts: readonly number[],
    private readonly needed: number,
  ) {
    const stepOf = ({ healthScore }: H): number => Math.ceil(healthScore / SCORE_STEP);
    this.holders = holders.toSorted((a, b) => stepOf(b) - stepOf(a));
  }

  /** The requests to send now, at most one for each holder. */
  next(): PartQuery<H>[] {
    const partsByHolder = new Map<H, number[]>();
    for (const part of this.parts)
      for (const holder of this.toAsk(part)) partsByHolder.set(holder, [...(partsByHolder.get(holder) ?? []), part]);
    const asks = [...partsByHolder].map(([holder, parts]) => ({ holder, parts }));
    for (const ask of asks) this.asks.set(ask, 'sent');
    return asks;
  }

  note(ask: PartQuery<H>, state: Exclude<State, 'sent'>): void {
    this.asks.set(ask, state);
  }

  /** Valid after `next`. */
  isDone(): boolean {
    return this.parts.every((part) => this.faultOf(part) === null || this.queried(part, 'sent', 'late').length === 0);
  }

  /** The parts whose answer may be incomplete, grouped by reason and by the databases that should hold them. */
  missing(databases: readonly string[]): MissingParts[] {
    const groups = new Map<string, MissingParts>();
    for (const part of this.parts) {
      const reason = this.faultOf(part);
      if (reason === null) continue;
      const holders = holdersOf(part, databases);
      const key = [reason, ...holders].join();
      groups.set(key, { reason, databases: holders, parts: [...(groups.get(key)?.parts ?? []), part] });
    }
    return [...groups.values()];
  }

  private toAsk(part: number): H[] {
    const tried = this.queried(part, 'sent', 'late', 'answered', 'failed');
    const counted = databasesOf(this.queried(part, 'sent', 'answered'));
    const late = databasesOf(this.queried(part, 'late'));
    // A database is more often the cause of a delay than its consumer, so other databases come first.
    const rankOf = (holder: H): number => 2 * gradeOf(holder, part) + Number(databasesOf(tried).has(holder.database));
    const candidates = this.holders
      .filter((holder) => !tried.includes(holder) && gradeOf(holder, part) < GRADE.none)
      .toSorted((a, b) => rankOf(a) - rankOf(b));
    const chosen: H[] = [];
    for (const holder of candidates) {
      const expected = gradeOf(holder, part) === GRADE.current ? counted : new Set([...counted, ...late]);
      if (expected.size >= this.needed || expected.has(holder.database)) continue;
      counted.add(holder.database);
      chosen.push(holder);
    }
    return chosen;
  }

  private faultOf(part: number): MissingParts['reason'] | null {
    const answered = this.queried(part, 'answered');
    const complete = answered.filter((holder) => holder.complete.includes(part));
    if (answered.length === 0) return 'unanswered';
    if (complete.length === 0) return 'filling';
    if (!complete.some(({ isCurrent }) => isCurrent)) return 'behind';
    return databasesOf(complete).size < this.needed ? 'no-quorum' : null;
  }

  private queried(part: number, ...states: State[]): H[] {
    return [...this.asks]
      .filter(([{ parts }, state]) => states.includes(state) && parts.includes(part))
      .map(([{ holder }]) => holder);
  }
}

/**
 * Groups the parts that have the same holders. A `Scatter` never divides such a group. Counts need this, because two
 * counts over overlapping parts cannot be combined.
 */
export function partsByHolders(holders: readonly Holder[]): number[][] {
  const groups = new Map<string, number[]>();
  for (const part of ALL_PARTS) {
    const key = holders.map((holder) => gradeOf(holder, part)).join();
    groups.set(key, [...(groups.get(key) ?? []), part]);
  }
  return [...groups.values()];
}

const GRADE = { current: 0, behind: 1, filling: 2, none: 3 } as const;

function gradeOf({ complete, filling, isCurrent }: Holder, part: number): number {
  if (complete.includes(part)) return isCurrent ? GRADE.current : GRADE.behind;
  return filling.includes(part) ? GRADE.filling : GRADE.none;
}

const databasesOf = (holders: readonly Holder[]): Set<string> => new Set(holders.map(({ database }) => database));
