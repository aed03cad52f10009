/**
 * The log lines of detection: start and end of failed self-checks, withheld verdicts, and unobserved time.
 *
 * Partitions that recover within one tick share a line. Recurring gaps, as on a busy machine, are summarised by
 * `Episode`.
 */
import type { Logger } from '@muster/contracts';
import type { Note } from '@muster/evidence';
import { CALM_MS, Episode, type EpisodeReport } from './episode.js';

export class DetectionLog {
  /** Time not observed since the last tick, by partition. Milliseconds. */
  private readonly unobserved = new Map<number, number>();
  /** Partitions that have delivered before. The wait for a first beat is not a gap. */
  private readonly begun = new Set<number>();
  private readonly gaps = new Episode();
  private readonly standstills = new Episode();
  /** The self-check state last logged. Every coordinator starts in doubt, so only the end of that is logged. */
  private isInDoubt = true;
  private doubtedAtMs = -Infinity;

  constructor(private readonly logger: Logger) {}

  note(note: Note, nowMs: number): void {
    switch (note.kind) {
      case 'verdict':
      case 'replaced':
      case 'probed':
        // The change itself is logged where it is applied; probes are many, and counted.
        return;
      case 'doubled':
        return this.logger.warn({ member: note.nodeId }, `${note.nodeId}: ${note.detail}`);
      case 'withheld':
        return this.withheld(note);
      case 'unobserved':
        return this.notSeen(note.partition, note.unobservedMs, nowMs);
      case 'rejected':
        return this.logger.debug(
          { member: note.nodeId, proposal: note.command, why: note.why },
          'a proposal was rejected when it was applied',
        );
    }
  }

  /** Call regularly with the reason why the self-check fails, or an empty string. */
  tick(doubt: string, nowMs: number): void {
    this.logUnobserved(nowMs);
    this.logWhatIsOver(nowMs);
    const isInDoubt = doubt !== '';
    if (isInDoubt === this.isInDoubt) return;
    // Warn at most once per `CALM_MS`.
    if (isInDoubt && nowMs - this.doubtedAtMs < CALM_MS) return;
    this.isInDoubt = isInDoubt;
    if (isInDoubt) this.doubtedAtMs = nowMs;
    if (isInDoubt) this.logger.warn({}, doubt);
    else this.logger.info({}, 'beats reach this coordinator through every partition: it judges silence');
  }

  /** Operators need to know about brakes and damping; short delays are logged at debug level. */
  private withheld({ nodeId, cause, detail }: Extract<Note, { kind: 'withheld' }>): void {
    const text = `no verdict about ${nodeId}: ${detail === '' ? cause : detail}`;
    if (cause === 'brake' || cause === 'damped') this.logger.info({ member: nodeId, cause }, text);
    else this.logger.debug({ member: nodeId, cause }, text);
  }

  private notSeen(partition: number | null, unobservedMs: number, nowMs: number): void {
    if (partition === null) return this.stoodStill(unobservedMs, nowMs);
    if (!this.begun.has(partition)) this.begun.add(partition);
    else this.unobserved.set(partition, (this.unobserved.get(partition) ?? 0) + unobservedMs);
  }

  private stoodStill(unobservedMs: number, nowMs: number): void {
    const episode = this.standstills.came(unobservedMs, nowMs);
    if (episode === null) return;
    const text =
      episode.times === 1
        ? `this coordinator did not run for ${seconds(unobservedMs)} s`
        : `this coordinator did not run, again and again: ${formatEpisode(episode)}`;
    this.logger.warn(
      { unobservedMs: Math.round(unobservedMs), times: episode.times },
      `${text}: that time does not count against any member`,
    );
  }

  private logUnobserved(nowMs: number): void {
    if (this.unobserved.size === 0) return;
    const partitions = [...this.unobserved.keys()].toSorted((a, b) => a - b);
    const longestMs = Math.max(...this.unobserved.values());
    this.unobserved.clear();
    const episode = this.gaps.came(longestMs, nowMs);
    if (episode === null) return;
    const which = partitions.length === 1 ? `partition ${partitions[0]}` : `${partitions.length} partitions`;
    const text =
      episode.times === 1
        ? `nothing came through ${which} of the heartbeats for ${seconds(longestMs)} s`
        : `heartbeats come with gaps: ${formatEpisode(episode)}, just now in ${which}`;
    this.logger.warn(
      { partitions, unobservedMs: Math.round(longestMs), times: episode.times },
      `${text}: that time does not count against any member`,
    );
  }

  private logWhatIsOver(nowMs: number): void {
    const gaps = this.gaps.over(nowMs);
    if (gaps !== null)
      this.logger.info({ times: gaps.times }, `heartbeats came with gaps ${formatEpisode(gaps)}; that is over`);
    const standstills = this.standstills.over(nowMs);
    if (standstills !== null)
      this.logger.info(
        { times: standstills.times },
        `this coordinator stood still ${formatEpisode(standstills)}; that is over`,
      );
  }
}

const seconds = (ms: number): string => (ms / 1000).toFixed(1);
const formatEpisode = ({ times, forMs, longestMs }: EpisodeReport): string =>
  `${times} times within ${Math.round(forMs / 1000)} s, ${seconds(longestMs)} s at most`;
