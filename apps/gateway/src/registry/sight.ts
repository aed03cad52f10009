/**
 * What all gateways together heard of members. Pure: beats and times go in.
 *
 * A member is as silent as it is to the gateway that heard it last. Time in which this gateway could not know is
 * nobody's silence: it was not there, its loop stood still, or the backend was away.
 */
import { isDeepStrictEqual } from 'node:util';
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
  /** When it was heard, in the time of who wrote: before how long. Milliseconds. */
  readonly silentMs: number;
  readonly healthScore: number;
}

export interface Heard {
  readonly beat: Beat;
  readonly atMs: number;
  readonly atUnixMs: number;
  readonly health: HealthTracker;
  /** Since when it beats without having been silent. */
  readonly steadySinceMs: number;
}

interface Told extends Sighting {
  /** When it was heard, in our time. */
  readonly atMs: number;
}

export interface SeenMember {
  readonly incarnation: number;
  readonly seq: number;
  readonly silentMs: number;
}

/** Scores are by what members say of themselves, the same at each gateway: silence is judged by all of them together. */
const STEADY: Rhythm = { suspicion: 0, irregularity: 0 };

export class Sight {
  private readonly heard = new Map<string, Heard>();
  private readonly agreedLive = new Map<string, { readonly incarnation: number; readonly atMs: number }>();
  private told: ReadonlyMap<string, Told> = new Map();

  /** `soundSinceMs`: since when we can know. */
  constructor(
    readonly limits: SilenceLimits,
    private soundSinceMs: number,
  ) {}

  /** False for a beat that tells nothing new. */
  beat(beat: Beat, nowMs: number, nowUnixMs: number): boolean {
    const before = this.heard.get(beat.nodeId);
    if (before !== undefined && !isNewer(beat, before.beat)) return false;
    const same = before?.beat.incarnation === beat.incarnation ? before : undefined;
    const health = same?.health ?? new HealthTracker(SCORE_DEFAULTS);
    health.read(beat, STEADY, nowMs);
    const isSteady = same !== undefined && nowMs - same.atMs < this.limits.suspectAfterMs;
    const steadySinceMs = isSteady ? same.steadySinceMs : nowMs;
    this.heard.set(beat.nodeId, { beat, atMs: nowMs, atUnixMs: nowUnixMs, health, steadySinceMs });
    return true;
  }

  /** All that other gateways heard lately. */
  tell(sightings: readonly Sighting[], nowMs: number): void {
    const newest = new Map<string, Told>();
    for (const sighting of sightings) {
      const told = { ...sighting, atMs: nowMs - sighting.silentMs };
      const before = newest.get(told.nodeId);
      if (before === undefined || isNewer(told, before)) newest.set(told.nodeId, told);
    }
    this.told = newest;
  }

  /** From here on silence counts anew: until now we could not know. */
  doubt(nowMs: number): void {
    this.soundSinceMs = nowMs;
  }

  /** The gateways agreed that this process lives. */
  agreed(nodeId: string, incarnation: number, nowMs: number): void {
    this.agreedLive.set(nodeId, { incarnation, atMs: nowMs });
  }

  forget(nodeId: string): void {
    this.heard.delete(nodeId);
    this.agreedLive.delete(nodeId);
  }

  /** Who fell silent without ever becoming a member is never reaped, and would fill the room for those who come. */
  forgetStrangers(isMember: (nodeId: string) => boolean, nowMs: number): void {
    for (const [nodeId, { atMs }] of this.heard)
      if (nowMs - atMs >= this.limits.downAfterMs && !isMember(nodeId)) this.forget(nodeId);
  }

  heardOf(nodeId: string): Heard | undefined {
    return this.heard.get(nodeId);
  }

  /** Whether the member itself told this gateway the service, address and tags that are agreed. */
  confirms({ nodeId, incarnation, service, httpUrl, tags }: MemberRecord): boolean {
    const beat = this.heard.get(nodeId)?.beat;
    return (
      beat?.incarnation === incarnation &&
      beat.service === service &&
      beat.httpUrl === httpUrl &&
      isDeepStrictEqual({ ...beat.tags }, { ...tags })
    );
  }

  allHeard(): IterableIterator<Heard> {
    return this.heard.values();
  }

  /** Nodes that this gateway heard of. Count. */
  get size(): number {
    return this.heard.size;
  }

  /** The newest sign of life of this very process, from whoever heard it; at the least since we can know. */
  of(nodeId: string, incarnation: number, nowMs: number): SeenMember {
    const heard = this.heard.get(nodeId);
    const told = this.told.get(nodeId);
    const agreed = this.agreedLive.get(nodeId);
    let seq = 0;
    let atMs = this.soundSinceMs;
    if (agreed?.incarnation === incarnation) atMs = Math.max(atMs, agreed.atMs);
    if (heard?.beat.incarnation === incarnation) {
      seq = heard.beat.seq;
      atMs = Math.max(atMs, heard.atMs);
    }
    if (told?.incarnation === incarnation) {
      seq = Math.max(seq, told.seq);
      atMs = Math.max(atMs, told.atMs);
    }
    return { incarnation, seq, silentMs: Math.max(0, nowMs - atMs) };
  }

  /** How long ago the gateways last agreed on something about that process as live. Milliseconds. */
  agreedAgoMs(nodeId: string, incarnation: number, nowMs: number): number {
    const agreed = this.agreedLive.get(nodeId);
    return agreed?.incarnation === incarnation ? nowMs - agreed.atMs : 0;
  }

  /** What the others are told. */
  sightings(nowMs: number): Sighting[] {
    return [...this.heard.values()]
      .filter(({ atMs }) => nowMs - atMs < this.limits.downAfterMs)
      .map(({ beat: { nodeId, incarnation, seq }, atMs, health }) => ({
        nodeId,
        incarnation,
        seq,
        silentMs: Math.round(nowMs - atMs),
        healthScore: health.score,
      }));
  }

  /** What other gateways tell of it. */
  toldOf(nodeId: string): (Sighting & { readonly atMs: number }) | undefined {
    return this.told.get(nodeId);
  }
}

type Numbered = Pick<Beat, 'incarnation' | 'seq'>;

const isNewer = (one: Numbered, other: Numbered): boolean =>
  one.incarnation > other.incarnation || (one.incarnation === other.incarnation && one.seq > other.seq);
