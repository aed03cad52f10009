/**
 * The combined observations of all gateways. Pure: the caller supplies beats and times.
 *
 * A member's silence counts from the last beat that any gateway received. It restarts after any period in which this
 * gateway could not observe: before its start, during a stall, or during a backend outage.
 */
import type { Beat, MemberRecord } from '@muster/contracts';
import { HealthTracker, type Rhythm, SCORE_DEFAULTS } from '@muster/health-score';

/** Milliseconds of silence, > 0. */
export interface SilenceLimits {
  readonly suspectAfterMs: number;
  readonly downAfterMs: number;
}

/** What another gateway wrote of a member. */
export interface Sighting {
  readonly nodeId: string;
  readonly incarnation: number;
  readonly seq: number;
  /** Age of the last beat, on the writer's clock. Milliseconds. */
  readonly silentMs: number;
  readonly healthScore: number;
}

export interface ReceivedBeat {
  readonly beat: Beat;
  readonly atMs: number;
  readonly atUnixMs: number;
  readonly health: HealthTracker;
  /** Start of the current run of beats without a gap. */
  readonly steadySinceMs: number;
}

interface ReportedSighting extends Sighting {
  /** Time of the last beat, on the local clock. */
  readonly atMs: number;
}

export interface SeenMember {
  readonly incarnation: number;
  readonly seq: number;
  readonly silentMs: number;
}

/** Scores use only what members report, so all gateways get the same. Silence is judged separately. */
const STEADY: Rhythm = { suspicion: 0, irregularity: 0 };

export class Observations {
  private readonly received = new Map<string, ReceivedBeat>();
  private readonly agreedLive = new Map<string, { readonly incarnation: number; readonly atMs: number }>();
  private reported: ReadonlyMap<string, ReportedSighting> = new Map();

  /** `soundSinceMs`: when this gateway began to observe. */
  constructor(
    readonly limits: SilenceLimits,
    private soundSinceMs: number,
  ) {}

  /** False for a duplicate or older beat. */
  beat(beat: Beat, nowMs: number, nowUnixMs: number): boolean {
    const before = this.received.get(beat.nodeId);
    if (before !== undefined && !isNewer(beat, before.beat)) return false;
    const same = before?.beat.incarnation === beat.incarnation ? before : undefined;
    const health = same?.health ?? new HealthTracker(SCORE_DEFAULTS);
    health.read(beat, STEADY, nowMs);
    const isSteady = same !== undefined && nowMs - same.atMs < this.limits.suspectAfterMs;
    const steadySinceMs = isSteady ? same.steadySinceMs : nowMs;
    this.received.set(beat.nodeId, { beat, atMs: nowMs, atUnixMs: nowUnixMs, health, steadySinceMs });
    return true;
  }

  /** Replaces the sightings reported by other gateways. */
  setReported(sightings: readonly Sighting[], nowMs: number): void {
    const newest = new Map<string, ReportedSighting>();
    for (const sighting of sightings) {
      const reported = { ...sighting, atMs: nowMs - sighting.silentMs };
      const before = newest.get(reported.nodeId);
      if (before === undefined || isNewer(reported, before)) newest.set(reported.nodeId, reported);
    }
    this.reported = newest;
  }

  /** Restarts all silence timers, after a period in which this gateway could not observe. */
  doubt(nowMs: number): void {
    this.soundSinceMs = nowMs;
  }

  /** The gateways agreed that this process lives. */
  agreed(nodeId: string, incarnation: number, nowMs: number): void {
    this.agreedLive.set(nodeId, { incarnation, atMs: nowMs });
  }

  forget(nodeId: string): void {
    this.received.delete(nodeId);
    this.agreedLive.delete(nodeId);
  }

  /** Drops silent nodes that never became members. They are never reaped and would use up the node limit. */
  forgetStrangers(isMember: (nodeId: string) => boolean, nowMs: number): void {
    for (const [nodeId, { atMs }] of this.received)
      if (nowMs - atMs >= this.limits.downAfterMs && !isMember(nodeId)) this.forget(nodeId);
  }

  receivedOf(nodeId: string): ReceivedBeat | undefined {
    return this.received.get(nodeId);
  }

  /** Whether the member's own beats to this gateway confirm the agreed service, address and tags. */
  confirms({ nodeId, incarnation, service, httpUrl, tags }: MemberRecord): boolean {
    const beat = this.received.get(nodeId)?.beat;
    return (
      beat?.incarnation === incarnation &&
      beat.service === service &&
      beat.httpUrl === httpUrl &&
      Object.keys(tags).length === Object.keys(beat.tags).length &&
      Object.entries(tags).every(([name, value]) => beat.tags[name] === value)
    );
  }

  allReceived(): IterableIterator<ReceivedBeat> {
    return this.received.values();
  }

  /** Number of nodes with a beat received here. */
  get size(): number {
    return this.received.size;
  }

  /** The newest sign of life of this incarnation at any gateway. Silence starts no earlier than `soundSinceMs`. */
  of(nodeId: string, incarnation: number, nowMs: number): SeenMember {
    const received = this.received.get(nodeId);
    const reported = this.reported.get(nodeId);
    const agreed = this.agreedLive.get(nodeId);
    let seq = 0;
    let atMs = this.soundSinceMs;
    if (agreed?.incarnation === incarnation) atMs = Math.max(atMs, agreed.atMs);
    if (received?.beat.incarnation === incarnation) {
      seq = received.beat.seq;
      atMs = Math.max(atMs, received.atMs);
    }
    if (reported?.incarnation === incarnation) {
      seq = Math.max(seq, reported.seq);
      atMs = Math.max(atMs, reported.atMs);
    }
    return { incarnation, seq, silentMs: Math.max(0, nowMs - atMs) };
  }

  /** Time since `agreed` was last called for this incarnation; 0 if never. Milliseconds. */
  agreedAgoMs(nodeId: string, incarnation: number, nowMs: number): number {
    const agreed = this.agreedLive.get(nodeId);
    return agreed?.incarnation === incarnation ? nowMs - agreed.atMs : 0;
  }

  /** The sightings to publish to other gateways. */
  sightings(nowMs: number): Sighting[] {
    return [...this.received.values()]
      .filter(({ atMs }) => nowMs - atMs < this.limits.downAfterMs)
      .map(({ beat: { nodeId, incarnation, seq }, atMs, health }) => ({
        nodeId,
        incarnation,
        seq,
        silentMs: Math.round(nowMs - atMs),
        healthScore: health.score,
      }));
  }

  /** The newest sighting of the node by another gateway. */
  reportedOf(nodeId: string): (Sighting & { readonly atMs: number }) | undefined {
    return this.reported.get(nodeId);
  }
}

type Numbered = Pick<Beat, 'incarnation' | 'seq'>;

const isNewer = (one: Numbered, other: Numbered): boolean =>
  one.incarnation > other.incarnation || (one.incarnation === other.incarnation && one.seq > other.seq);
