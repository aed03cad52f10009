/** Something that happens in the week: what it does to traffic and members. */
import type { Member } from '../member/member.js';
import type { MetError } from '../member/work.js';
import type { Period } from './calendar.js';
import type { Fleet } from './fleet.js';
import { type Answer, SERVICES } from './services.js';

/** With `to` it changes calls, and otherwise work. An absent field matches all. */
export interface Effect {
  readonly service?: string;
  readonly route?: string;
  readonly version?: string;
  readonly isOneMember?: boolean;
  readonly to?: string;
  /** The share that gets `answer`, or takes `moreMs` longer. Default: all. */
  readonly share?: number;
  readonly answer?: Answer;
  readonly moreMs?: number;
  /** That share meets this error, and goes on. */
  readonly met?: MetError;
  /** Replaces the topic to which the work sends. Null: it sends nothing. */
  readonly sendsTo?: string | null;
  /** The traffic from outside goes to this route. With `answer`, each client first gets that from the old one. */
  readonly movedTo?: string;
  /** `times` and `movedTo` take full effect only after this time. Default: at once. */
  readonly overSeconds?: number;
  /** Multiplies the traffic from outside. */
  readonly times?: number;
  /** Further work. Only that gets `answer` and `met`. Work that sends a message gets the answer as its reply. */
  readonly perSecond?: number;
  /** The number of clients that send the further work. Without it, visitors send that work. */
  readonly clientCount?: number;
}

/** With its time, in seconds from the start of the event. */
export type Action = readonly [number, (fleet: Fleet) => void];

export interface Script {
  readonly effects?: readonly Effect[];
  readonly actions?: readonly Action[];
}

export interface WeekEvent extends Period, Script {
  readonly name: string;
  /** Only incidents have it. In an `outage`, nearly all requests of some route are lost. */
  readonly harm?: 'outage' | 'partial';
}

/** Replaces a member every 10 s. One that ignores the signal is killed after 30 s. */
export function rollout(service: string, version: string, from = 0, ignoresStop = false): Action[] {
  // The autoscaler may have added one.
  return Array.from({ length: SERVICES[service]!.size + 1 }, (_, at): Action[] => {
    let old: Member | undefined;
    const replace = (fleet: Fleet): void => {
      old = fleet.serving(service).find((one) => one.version !== version);
      if (old === undefined) return;
      fleet.start(service, version);
      [old.isServing, old.hasIgnoredStop] = [false, ignoresStop];
    };
    return [
      [from + 10 * at, replace],
      [from + 10 * at + (ignoresStop ? 30 : 5), (fleet) => old && fleet.stop(old)],
    ];
  }).flat();
}
