/**
 * Keeps this coordinator's records of closed problems. Every coordinator writes a record when it applies the closing,
 * and adds the charts a few minutes later. One that was away gets the problems that paged from the others.
 */
import { LogThrottle, messageOf } from '@muster/base';
import { areChartsComplete, chooseChartsToKeep } from '@muster/charts';
import type { Logger, Performance, Problem } from '@muster/contracts';
import {
  eraseTexts,
  type Erasure,
  hasPaged,
  isErased,
  isRecordExpired,
  listSurplusRecords,
  type ProblemState,
  RECORD_LIMITS,
  removeTrackingFields,
} from '@muster/problems';
import type { PeerAnswers } from '../../connections/peer-views.js';
import { hashKey, idOf, type ProblemIdentity, type RecordEntry, type RecordFiles } from './record-files.js';
import type { ReleasedCharts } from './released-charts.js';

export interface RecordKeeperOptions {
  readonly files: RecordFiles;
  readonly released: ReleasedCharts;
  readonly state: () => Pick<ProblemState, 'closed' | 'history' | 'erasures'>;
  /** Computes the charts from this coordinator's day of figures. */
  readonly measure: (problem: Problem) => Promise<Performance>;
  readonly peers: {
    recordsOf(problem: ProblemIdentity): Promise<PeerAnswers<Problem>>;
    chartsOf(problem: ProblemIdentity): Promise<PeerAnswers<Performance>>;
  };
  readonly clock: { nowUnixMs(): number; nowMs(): number };
  readonly logger: Logger;
}

/** So many charts are taken, and so many records fetched, in one round. */
const ROUND_MAX = 5;
/** A missing record is asked for again soon if a coordinator has not answered, and rarely if none had it. */
const RETRY_MS = { unanswered: 60_000, answered: 3_600_000 };

export class RecordKeeper {
  private readonly unwritten = new Map<string, Problem>();
  private readonly seen = new WeakSet<Problem>();
  private readonly applied = new WeakSet<Erasure>();
  /** Maps the id of a missing record to the time at which the other coordinators are asked for it again. */
  private askAtMs = new Map<string, number>();
  private readonly errors = new LogThrottle();
  private opening: Promise<unknown> | undefined;
  private underway: Promise<void> | null = null;

  constructor(private readonly options: RecordKeeperOptions) {}

  /** Takes a problem that has closed. The next round writes it. */
  take(problem: Problem): void {
    if (this.seen.has(problem) || this.unwritten.size >= RECORD_LIMITS.countMax) return;
    this.seen.add(problem);
    if (!isRecordExpired(problem, this.options.clock.nowUnixMs()))
      this.unwritten.set(idOf(problem), removeTrackingFields(problem));
  }

  /** Brings the files up to date. Joins the round that is under way, if there is one. Never rejects. */
  keep(): Promise<void> {
    return (this.underway ??= this.round().finally(() => (this.underway = null)));
  }

  /** Writes the problems that have closed since the last round, and asks nobody. Never rejects. */
  async flush(): Promise<void> {
    await this.open();
    await this.underway;
    await this.write().catch(this.warn);
  }

  /** Finds the record that opened in the same second, or without a time the latest of the key. */
  async find(key: string, openedAtUnixMs?: number): Promise<Problem | undefined> {
    await this.open();
    const isWanted = (record: Pick<Problem, 'openedAtUnixMs'>): boolean =>
      openedAtUnixMs === undefined || Math.floor(record.openedAtUnixMs / 1000) === Math.floor(openedAtUnixMs / 1000);
    const keyHash = hashKey(key);
    const [entry] = this.options.files.entries
      .filter((candidate) => candidate.keyHash === keyHash && isWanted(candidate))
      .sort((a, b) => b.openedAtUnixMs - a.openedAtUnixMs);
    const unwritten = [...this.unwritten.values()].findLast((problem) => problem.key === key && isWanted(problem));
    const problem = unwritten ?? (entry && (await this.read(entry)));
    return problem?.key === key ? this.withoutErased(problem) : undefined;
  }

  /** The charts that are kept of a problem. Undefined before they are taken, and if it has none. */
  async findCharts(problem: Problem): Promise<Performance | undefined> {
    await this.open();
    const { files, released, state } = this.options;
    if (isErased(problem, state().erasures)) return undefined;
    const entry = files.entryOf(problem);
    return (entry && (await files.readCharts(entry).catch(this.warn))) ?? released.of(problem);
  }

  private async open(): Promise<void> {
    const { files, released } = this.options;
    this.opening ??= Promise.all([files.open().catch(this.warn), released.open().catch(this.warn)]);
    await this.opening;
  }

  /** Removal comes first, so that a full disk gets room. A step that fails does not hold up the others. */
  private async round(): Promise<void> {
    await this.open();
    for (const problem of this.options.state().closed) this.take(problem);
    await this.removeSurplus().catch(this.warn);
    await this.write().catch(this.warn);
    await this.erase().catch(this.warn);
    await this.takeCharts().catch(this.warn);
    await this.fetchMissing().catch(this.warn);
  }

  private async removeSurplus(): Promise<void> {
    const { files, clock } = this.options;
    for (const entry of listSurplusRecords(files.entries, clock.nowUnixMs())) await files.remove(entry);
  }

  private async write(): Promise<void> {
    const { files } = this.options;
    for (const [id, problem] of this.unwritten) {
      // A start applies the log again, and with it closings that have their records.
      if (!files.entryOf(problem)?.problemBytes) await files.writeProblem(this.withoutErased(problem));
      this.unwritten.delete(id);
    }
  }

  /** The charts go too, because they name routes. */
  private async erase(): Promise<void> {
    const { files, state } = this.options;
    for (const erasure of state().erasures.filter((known) => !this.applied.has(known))) {
      const keyHash = erasure.key === null ? undefined : hashKey(erasure.key);
      for (const entry of files.entries.filter((candidate) => candidate.keyHash === (keyHash ?? candidate.keyHash))) {
        const problem = await this.read(entry);
        if (problem === undefined || !isErased(problem, [erasure])) continue;
        const erased = eraseTexts(problem);
        if (JSON.stringify(erased) !== JSON.stringify(problem)) await files.writeProblem(erased);
        if (await files.readCharts(entry).catch(() => true)) await files.writeCharts(entry, undefined);
      }
      this.applied.add(erasure);
    }
  }

  private async takeCharts(): Promise<void> {
    const { files, released, state, clock } = this.options;
    const due = files.entries.filter(
      (entry) => entry.chartsBytes === null && areChartsComplete(entry, clock.nowUnixMs()),
    );
    // A coordinator that has just started knows no closed problems yet, and so has not made their records.
    if (due.length === 0 && state().closed.length > 0 && state().closed.every((problem) => this.isSettled(problem)))
      await released.remove();
    for (const entry of due.sort((a, b) => b.closedAtUnixMs - a.closedAtUnixMs).slice(0, ROUND_MAX)) {
      const problem = await this.read(entry);
      if (problem !== undefined) await files.writeCharts(entry, await this.chooseCharts(problem));
    }
  }

  private isSettled(problem: Problem): boolean {
    return this.seen.has(problem) && !this.unwritten.has(idOf(problem));
  }

  /** Another coordinator may have seen more of a problem, as when this one was restarted meanwhile. */
  private async chooseCharts(problem: Problem): Promise<Performance | undefined> {
    const { released, state, measure, peers } = this.options;
    if (isErased(problem, state().erasures)) return undefined;
    const own = released.of(problem) ?? (await measure(problem));
    return chooseChartsToKeep([own, ...(hasPaged(problem) ? (await peers.chartsOf(problem)).answers : [])]);
  }

  /** The agreed history says which records there should be. */
  private async fetchMissing(): Promise<void> {
    const { files, state, peers, clock } = this.options;
    const paged = state().history.flatMap(({ past }) => past.filter((problem) => hasPaged(problem)));
    const current = paged.filter((problem) => !isRecordExpired(problem, clock.nowUnixMs()));
    this.askAtMs = new Map(current.map(idOf).map((id) => [id, this.askAtMs.get(id) ?? -Infinity]));
    const isDue = (id: string): boolean => !this.unwritten.has(id) && (this.askAtMs.get(id) ?? 0) <= clock.nowMs();
    const missing = current.filter((problem) => files.entryOf(problem) === undefined && isDue(idOf(problem)));
    for (const past of missing.slice(-ROUND_MAX)) {
      const { answers, isComplete } = await peers.recordsOf(past);
      const found = answers.find(({ closedAtUnixMs }) => closedAtUnixMs === past.closedAtUnixMs);
      this.askAtMs.set(idOf(past), clock.nowMs() + RETRY_MS[isComplete ? 'answered' : 'unanswered']);
      if (found === undefined) continue;
      const { links: _links, ...problem } = found;
      this.take(problem);
    }
  }

  /** A damaged record is removed, so that it is fetched again. */
  private async read(entry: RecordEntry): Promise<Problem | undefined> {
    const { files } = this.options;
    const problem = await files.readProblem(entry).catch((error: NodeJS.ErrnoException) => {
      const isOfDisk = error.syscall !== undefined;
      if (isOfDisk) throw error;
      return this.warn(error);
    });
    if (problem === undefined) await files.remove(entry);
    return problem;
  }

  private withoutErased(problem: Problem): Problem {
    return isErased(problem, this.options.state().erasures) ? eraseTexts(problem) : problem;
  }

  private readonly warn = (error: unknown): undefined => {
    const { logger, clock } = this.options;
    if (this.errors.admit('records', clock.nowMs()) !== null)
      logger.warn({ reason: messageOf(error).slice(0, 200) }, 'the record of a problem could not be read or saved');
  };
}
