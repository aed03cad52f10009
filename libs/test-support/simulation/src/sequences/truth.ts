/** What has really happened in a sequence, from its steps alone. Seconds count from the first step. */
import type { Period } from '../week/calendar.js';
import {
  BILLING_KEY,
  type Fault,
  findKey,
  findPart,
  isFault,
  measureFault,
  nameFault,
  type ReceiverName,
  type Sequence,
  SHOP_KEY,
  type Step,
} from './sequence.js';

/** One fault, for as long as it has kept its size. */
export interface Spell extends Period {
  readonly fault: Fault;
  readonly name: string;
  readonly key: string;
}

export type TimedStep = Step & { readonly second: number };

/** The longest pause between two attempts to reach a receiver, and the time that a maintenance outlasts its end. */
const AFTERMATH_SECONDS = 31;

export const overlaps = (a: Period, b: Period): boolean => a.from <= b.until && b.from <= a.until;

export class Truth {
  readonly steps: TimedStep[] = [];
  readonly spells: Spell[] = [];
  readonly end: number;
  /** The times without change, in order. */
  readonly steadyPeriods: Period[];

  constructor(private readonly sequence: Sequence) {
    let second = 0;
    for (const step of sequence.steps) {
      this.steps.push({ ...step, second });
      second += step.thenSeconds;
    }
    this.end = second;
    for (const step of this.steps) this.follow(step);
    const changes = this.steps.flatMap((step) => [
      step.second,
      ...('seconds' in step ? [measureSpan(step).until] : []),
    ]);
    const starts = [...new Set(changes)].filter((change) => change < this.end).sort((a, b) => a - b);
    this.steadyPeriods = starts.map((from, at) => ({ from, until: starts[at + 1] ?? this.end }));
  }

  findSpells(period: Period): Spell[] {
    return this.spells.filter((spell) => spell.from < period.until && period.from < spell.until);
  }

  /** The earlier spells of the same fault. */
  findEarlier({ name, from }: Spell): Spell[] {
    return this.spells.filter((spell) => spell.name === name && spell.from < from);
  }

  /** The spells during which too few requests reach this fault for it to show as it does alone. */
  findHiding({ fault, from, until }: Spell): Spell[] {
    const part = findPart(fault);
    if (part === 'members' || part === 'consumers' || part === 'job') return [];
    return this.findSpells({ from, until }).filter(({ fault: other }) => {
      if (findPart(other) === part) return false;
      if (other.kind === 'crash') return other.count === this.sequence.memberCount || part === 'version';
      if (other.kind === 'refusal') return true;
      // A request that fails at once is not slow.
      const failsAtOnce = other.kind === 'database' && other.condition !== 'slow';
      return fault.kind === 'slow-route' && failsAtOnce;
    });
  }

  /** The times in which messages may not get through to that receiver, or are not known to. */
  findOutages(receiver: ReceiverName): Period[] {
    return this.steps.flatMap((step) => ('receiver' in step && step.receiver === receiver ? measureSpan(step) : []));
  }

  /** The times of mutes and maintenance. */
  findPlannedSilences(key: string): Period[] {
    return this.steps.flatMap((step) => {
      const isPlanned = step.kind === 'mute' || step.kind === 'maintenance';
      return isPlanned && findKey(step.part) === key ? measureSpan(step) : [];
    });
  }

  /** How often some fault has come back up to then: after a repair, in another size, or from behind another fault. */
  countReturns(second: number): number {
    const begun = this.spells.filter(({ from }) => from <= second);
    const repeated = begun.filter((spell) => this.findEarlier(spell).length > 0);
    // A slow and a frozen database call for the same repair, so one after the other is a return.
    const late = begun.filter(({ fault }) => fault.kind === 'database' && ['slow', 'frozen'].includes(fault.condition));
    repeated.push(...late.slice(1).filter((spell) => !repeated.includes(spell)));
    return repeated.length + begun.flatMap((spell) => this.findHiding(spell)).length;
  }

  /** The longest time between two spells of one fault, up to then. Undefined if no fault of that key has come back. */
  measureLongestPause(key: string, second: number, wasNoticed: (spell: Spell) => boolean): number | undefined {
    // Consumers that fall behind are a problem of their service, and not of their group.
    const spellKey = key === BILLING_KEY ? findKey('consumers') : key;
    const own = this.spells.filter((spell) => spell.from <= second && (spell.key === spellKey || key === SHOP_KEY));
    const pauses = own.flatMap((spell) => {
      const earlier = this.findEarlier(spell);
      // A spell in between is part of the pause if it was smaller, or too short to be noticed.
      const endsPause = (other: Spell): boolean =>
        measureFault(other.fault) >= measureFault(spell.fault) && wasNoticed(other);
      const last = earlier.findLast(endsPause) ?? earlier.findLast(wasNoticed) ?? earlier.at(-1);
      const hidden = this.findHiding(spell).map(({ from, until }) => until - from);
      return last === undefined ? hidden : [spell.from - last.until, ...hidden];
    });
    return pauses.length === 0 ? undefined : Math.max(...pauses);
  }

  private follow(step: TimedStep): void {
    const { second, thenSeconds: _, ...action } = step;
    const part = isFault(action) ? findPart(action) : action.kind === 'repair' ? action.part : undefined;
    const at = this.spells.findIndex(({ fault, until }) => findPart(fault) === part && until > second);
    const current = this.spells[at];
    if (current !== undefined && JSON.stringify(current.fault) === JSON.stringify(action)) return;
    if (current !== undefined) this.spells[at] = { ...current, until: second };
    if (!isFault(action)) return;
    const key = findKey(findPart(action));
    this.spells.push({ fault: action, name: nameFault(action), key, from: second, until: this.end });
  }
}

const measureSpan = ({ second, seconds }: { readonly second: number; readonly seconds: number }): Period => ({
  from: second,
  until: second + seconds + AFTERMATH_SECONDS,
});
