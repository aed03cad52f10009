/**
 * Relays heartbeats that arrived by HTTP to the other coordinators. Each coordinator judges only by what it received,
 * so a node that posts to a follower would otherwise never join, or be declared dead after a change of leader.
 *
 * A relay is neither awaited nor retried: the next heartbeat supersedes it. Relayed heartbeats are not relayed again.
 */
import { type Beat, type BeatResult, FORWARDED_HEADER, isSmallBeat, type RaftPeer } from '@muster/contracts';
import { Counter, type Registry } from 'prom-client';
import { passOn } from '../connections/leader-client.js';

export interface BeatRelayOptions {
  readonly nodeId: string;
  /** The members of the group, with their addresses. */
  readonly peers: () => readonly Pick<RaftPeer, 'nodeId' | 'httpUrl'>[];
  readonly metrics: Registry;
  /** Sends the request. Default: HTTP. */
  readonly pass?: typeof passOn;
}

/** Maximum requests in flight per coordinator, so that a stalled one does not affect the others. */
const UNDER_WAY_MAX = 32;

export class BeatRelay {
  private readonly counted: Counter<'outcome'>;
  private readonly pass: typeof passOn;
  private readonly underWay = new Map<string, number>();
  private isClosed = false;

  constructor(private readonly options: BeatRelayOptions) {
    this.pass = options.pass ?? passOn;
    this.counted = new Counter({
      name: 'coordinator_beats_handed_on_total',
      help: 'Heartbeats from HTTP, and leaves from lanes, relayed to another coordinator: accepted, lost, or not sent because too many were in flight.',
      labelNames: ['outcome'],
      registers: [options.metrics],
    });
    for (const outcome of ['taken', 'lost', 'unsent']) this.counted.inc({ outcome }, 0);
  }

  /** Relays the raw `beats` that `results` marks as accepted. Each peer checks the sender's `authorization` itself. */
  handOn(beats: readonly unknown[], results: readonly BeatResult[], authorization?: string): void {
    const newBeats = beats.flatMap((beat, position) => {
      const result = results[position];
      if (result?.outcome !== 'accepted') return [];
      // All coordinators must count a small beat for the same incarnation.
      return [isSmallBeat(beat) ? { ...beat, incarnation: result.knownIncarnation } : beat];
    });
    const others = this.options.peers().filter(({ nodeId }) => nodeId !== this.options.nodeId);
    if (newBeats.length === 0 || others.length === 0 || this.isClosed) return;
    const text = JSON.stringify(newBeats);
    for (const peer of others) void this.send(peer, text, newBeats.length, authorization);
  }

  /**
   * Relays a heartbeat from a lane if it announces a leave. The member's lane to the leader may be closed just then.
   * Probes make up for other heartbeats that the leader misses, but a missed leave looks like a crash.
   */
  handOnLeave(beat: Beat, result: BeatResult, authorization?: string): void {
    if (beat.state !== 'running') this.handOn([beat], [result], authorization);
  }

  /** Stops relaying and abandons requests in flight. */
  close(): void {
    this.isClosed = true;
  }

  private async send(
    { nodeId, httpUrl }: Pick<RaftPeer, 'nodeId' | 'httpUrl'>,
    text: string,
    count: number,
    authorization: string | undefined,
  ): Promise<void> {
    const before = this.underWay.get(nodeId) ?? 0;
    if (before >= UNDER_WAY_MAX) return this.counted.inc({ outcome: 'unsent' }, count);
    this.underWay.set(nodeId, before + 1);
    const headers = {
      'content-type': 'application/json',
      [FORWARDED_HEADER]: this.options.nodeId,
      ...(authorization === undefined ? {} : { authorization }),
    };
    const passed = await this.pass(
      { method: 'POST', url: `${httpUrl}/cluster/beats`, headers, text },
      () => this.isClosed,
    );
    const left = (this.underWay.get(nodeId) ?? 1) - 1;
    if (left === 0) this.underWay.delete(nodeId);
    else this.underWay.set(nodeId, left);
    this.counted.inc({ outcome: passed.kind === 'answered' && passed.statusCode === 200 ? 'taken' : 'lost' }, count);
  }
}
