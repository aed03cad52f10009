/**
 * Decodes beats from any lane and passes the newest of each node to detection. Unlike stale beats, unreadable ones are
 * the sender's fault and are reported.
 */
import type { Timers } from '@muster/base';
import type { KnownNode } from '@muster/checks';
import { decodeHttpBeats } from '@muster/cluster-api';
import { type Beat, BeatDecoder, type BeatResult, type Decoded } from '@muster/contracts';
import { type Lane, type NewestBeat, newestBeats } from '@muster/evidence';
import type { Refuse } from '@muster/explain';
import type { Detection } from '../detection/detection.js';
import type { AuthenticatedMembers } from './authenticated-members.js';
import type { BeatMetrics } from './beat-metrics.js';
import type { Canary } from './canary.js';

export interface BeatIntakeOptions {
  readonly detection: Pick<Detection, 'received' | 'isNewBeat' | 'incarnation' | 'size'>;
  readonly canary: Pick<Canary, 'back'>;
  readonly metrics: Pick<BeatMetrics, 'beatsReceived' | 'beatRefused'>;
  readonly membersMax: number;
  /** How many of the watched nodes have departed, and will give way to new ones. Default: none. */
  readonly countDispensable?: () => number;
  readonly refuse?: Refuse;
  /** Supplies the timestamps of small beats. Default: the system's timers. */
  readonly timers?: Timers;
  /** This coordinator. Duplicates of its own beats are expected. */
  readonly nodeId: string;
  /** Records beats that came with a credential. */
  readonly authenticated?: Pick<AuthenticatedMembers, 'note'>;
  /** What is known of the sender of a small beat. Default: nothing. */
  readonly known?: (nodeId: string) => KnownNode;
  /** Adds to a beat what others know of its sender. */
  readonly amend?: (beat: Beat) => Beat;
}

type Unreadable = Exclude<Decoded<unknown>, { kind: 'ok' }>;
type Outcome = 'accepted' | 'stale' | 'full';

const UNKNOWN: KnownNode = { latestBeat: undefined, agreed: undefined };

export class BeatIntake {
  /** Returns a beat from the bus as it counts, or null if it does not count. */
  screen: (beat: Beat) => Beat | null = (beat) => beat;
  private readonly decoder = new BeatDecoder();

  constructor(private readonly options: BeatIntakeOptions) {}

  /** Takes one batch from a bus partition. Returns the reason for each unreadable value, by position. */
  fromBus(values: readonly (Uint8Array | null)[], partition: number): Map<number, string> {
    const refused = new Map<number, string>();
    const beats: Beat[] = [];
    values.forEach((value, position) => {
      const decoded: Decoded<Beat> =
        value === null ? { kind: 'malformed', reason: 'beat: the record has no value' } : this.decoder.decode(value);
      if (decoded.kind === 'ok') {
        beats.push(decoded.value);
      } else {
        refused.set(position, this.refuse('bus', decoded));
      }
    });
    this.options.metrics.beatsReceived('bus', beats.length);
    const newest = newestBeats(beats.map(this.screen).filter((beat) => beat !== null));
    const own = newest.get(this.options.nodeId)?.beat.incarnation;
    if (own !== undefined && own === this.options.detection.incarnation(this.options.nodeId))
      this.options.canary.back(partition);
    this.take(newest, 'bus', partition);
    return refused;
  }

  /** Takes the body of a request, and the credential that it came with: one result per beat, in order. */
  fromHttp(values: readonly unknown[], authorization?: string): BeatResult[] {
    const decoded = decodeHttpBeats(values, this.options.known ?? (() => UNKNOWN), this.options.timers);
    const beats = decoded.flatMap((beat) => (beat.kind === 'ok' ? [beat.value] : []));
    this.options.metrics.beatsReceived('http', beats.length);
    for (const beat of beats) this.options.authenticated?.note(beat, authorization);
    const outcomes = this.take(newestBeats(beats), 'http', null);
    return decoded.map((beat): BeatResult => {
      if (beat.kind !== 'ok')
        return { nodeId: null, outcome: 'rejected', knownIncarnation: null, reason: this.refuse('http', beat) };
      return this.result(beat.value, outcomes.get(beat.value.nodeId) ?? 'stale');
    });
  }

  /** Takes a beat that came over a direct lane, and the credential that the lane was opened with. */
  fromLane(beat: Beat, authorization?: string): BeatResult {
    this.options.authenticated?.note(beat, authorization);
    this.options.metrics.beatsReceived('direct', 1);
    const outcomes = this.take(new Map([[beat.nodeId, { beat, count: 1 }]]), 'direct', null);
    return this.result(beat, outcomes.get(beat.nodeId) ?? 'stale');
  }

  /** Takes this coordinator's own beat directly, without the bus. */
  fromSelf(bytes: Uint8Array): void {
    const decoded = this.decoder.decode(bytes);
    if (decoded.kind === 'ok') this.options.detection.received([{ beat: decoded.value, count: 1 }], 'local', null);
  }

  private take(
    newest: ReadonlyMap<string, NewestBeat>,
    lane: Exclude<Lane, 'local'>,
    partition: number | null,
  ): Map<string, Outcome> {
    const { detection, metrics, nodeId: ownId } = this.options;
    const outcomes = new Map<string, Outcome>();
    const taken: NewestBeat[] = [];
    let strangers = 0;
    for (const [nodeId, one] of newest) {
      const isStranger = detection.incarnation(nodeId) === null;
      if (isStranger && !this.hasRoomBeside(detection.size + strangers)) {
        if (one.beat.state === 'running') this.options.refuse?.('members', one.beat.service);
        metrics.beatRefused(lane, 'members-max');
        outcomes.set(nodeId, 'full');
        continue;
      }
      if (isStranger) strangers += 1;
      const isNewBeat = detection.isNewBeat(one.beat);
      if (!isNewBeat && nodeId !== ownId) metrics.beatRefused(lane, 'stale');
      outcomes.set(nodeId, isNewBeat ? 'accepted' : 'stale');
      const beat = this.options.amend?.(one.beat) ?? one.beat;
      taken.push(beat === one.beat ? one : { ...one, beat });
    }
    detection.received(taken, lane, partition);
    return outcomes;
  }

  /** A node may take the place of a departed member at once. The leader forgets that member a few seconds later. */
  private hasRoomBeside(nodeCount: number): boolean {
    const { membersMax, countDispensable } = this.options;
    return nodeCount < membersMax || nodeCount - (countDispensable?.() ?? 0) < membersMax;
  }

  private result({ nodeId, incarnation }: Beat, outcome: Outcome): BeatResult {
    const knownIncarnation = this.options.detection.incarnation(nodeId);
    if (outcome === 'full')
      return {
        nodeId,
        outcome: 'rejected',
        knownIncarnation,
        reason: `this coordinator keeps ${this.options.membersMax} members: raise coordinator.membersMax`,
      };
    return { nodeId, outcome: knownIncarnation === incarnation ? outcome : 'stale', knownIncarnation };
  }

  private refuse(lane: 'bus' | 'http', unreadable: Unreadable): string {
    this.options.metrics.beatRefused(lane, unreadable.kind);
    return unreadable.reason;
  }
}
