/**
 * Chooses the members that probe another one for us: members with an open lane, in turn, preferably from another zone
 * and host. Witnesses that did not answer come last. Nothing is random: the same lanes and rounds give the same members.
 */
import { fnv1a, type Profile } from '@muster/membership';
import { WITNESS_LANES_MAX } from './policy.js';

export interface Target {
  readonly nodeId: string;
  readonly profile: Profile;
}

export interface Choice {
  readonly count: number;
  readonly round: number;
  /** Profile of a member that may be asked now; null if it may not. */
  readonly able: (nodeId: string) => Profile | null;
  /** Whether that member is asked only if there is no other. */
  readonly isLast: (nodeId: string) => boolean;
}

export class Witnesses {
  private readonly place = new Map<string, number>();
  private readonly open: string[] = [];
  private readonly hosts = new WeakMap<Profile, string>();

  opened(nodeId: string): void {
    if (this.place.has(nodeId)) return;
    this.place.set(nodeId, this.open.push(nodeId) - 1);
  }

  closed(nodeId: string): void {
    const place = this.place.get(nodeId);
    if (place === undefined) return;
    this.place.delete(nodeId);
    const last = this.open.pop();
    if (last === undefined || last === nodeId) return;
    this.open[place] = last;
    this.place.set(last, place);
  }

  has(nodeId: string): boolean {
    return this.place.has(nodeId);
  }

  /** At most `count` members for that round about the target. */
  choose(target: Target, options: Choice): readonly string[] {
    const { count, round, able, isLast } = options;
    // By rank. Witnesses of the same rank take turns.
    const found: readonly string[][] = [[], [], [], [], [], [], [], []];
    const host = this.hostOf(target.profile);
    const start = fnv1a(target.nodeId) + round * count;
    // Ends as soon as enough of the best rank are found, which is mostly after a few.
    for (let step = 0; step < Math.min(this.open.length, WITNESS_LANES_MAX) && found[0]?.length !== count; step++) {
      const nodeId = this.open[(start + step) % this.open.length];
      if (nodeId === undefined || nodeId === target.nodeId) continue;
      const profile = able(nodeId);
      if (profile !== null) found[this.rank(target.profile, host, profile) + (isLast(nodeId) ? 4 : 0)]?.push(nodeId);
    }
    return found.flat().slice(0, count);
  }

  /** A witness that may fail together with the target sees least: 0 is best, 3 is worst. */
  private rank(target: Profile, host: string, witness: Profile): number {
    return (host !== '' && host === this.hostOf(witness) ? 2 : 0) + (target.zone === witness.zone ? 1 : 0);
  }

  private hostOf(profile: Profile): string {
    let host = this.hosts.get(profile);
    if (host === undefined) {
      host = /^[a-z]+:\/\/(\[[^\]]*\]|[^:/]+)/.exec(profile.probeUrl ?? profile.httpUrl ?? '')?.[1] ?? '';
      this.hosts.set(profile, host);
    }
    return host;
  }
}
