/** Holds the facts about one request, message or job. The shell fills them in, and hands the record over at its end. */
import type { CountedTarget } from '../calls/counted-target.js';
import type { MetError } from '../failure.js';
import { Use } from './use.js';

/** Calls of one piece of work to further targets are counted for their target, but not for the work. */
const TARGETS_MAX = 16;
const NO_USES: readonly Use[] = [];

export class CountedWork {
  isOver = false;
  /** False if the duration says nothing about the service, for example because the client sets the pace. */
  isTimed = true;
  /** The route, handler or job. A request has no name until it has been routed. */
  name: string | undefined;
  /** The result of `deriveClientKey` for whoever has asked for the work, if the shell can tell. */
  client: number | undefined;
  /** The Kafka topic from which the work has come, and the number of its records. */
  topic: string | undefined;
  records = 1;
  /** The number of records that the work has sent to each topic. They are counted when the work ends. */
  sent: Map<string, number> | undefined;
  /** For how long the event loop has run the code of this work, and for how long it was busy with any code. */
  selfMs = 0;
  busyMs = 0;
  uses = NO_USES;
  /** The first errors that the work has met. */
  errors: MetError[] | undefined;
  /** True if the work has met an error or has failed. It stays true after the end, when an exception filter may send. */
  hasMetError = false;
  /** When the work ended with a failure or a refusal. */
  lostAtMs: number | undefined;
  /** The work that is counted instead of this one, as a handler is instead of its transport. Later sends belong to it. */
  successor: CountedWork | undefined;
  /** The URL of the database to which the work has last written. */
  writesTo: string | undefined;

  /** `queuedMs` is the time before `startedMs` in which the request may have lain unread, because the process stalled. */
  constructor(
    readonly startedMs: number,
    readonly queuedMs = 0,
  ) {}

  durationMs(nowMs: number): number {
    return this.queuedMs + nowMs - this.startedMs;
  }

  /** Returns the record of this work's calls to the target, or undefined if the work has called too many targets. */
  use(target: CountedTarget): Use | undefined {
    target.isUsedByWork = true;
    for (const use of this.uses) if (use.target === target) return use;
    if (this.uses.length >= TARGETS_MAX) return undefined;
    const use = new Use(target);
    this.uses = this.uses === NO_USES ? [use] : [...this.uses, use];
    return use;
  }

  /** Marks the work as over, and lets go of its calls and errors. */
  end(): void {
    this.isOver = true;
    this.uses = NO_USES;
    this.errors = undefined;
  }
}
