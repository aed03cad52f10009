/** Finds lanes by the process at their other end. Each process has one lane here at most. */
import type { Lane, LaneIdentity } from './lane.js';

export class LaneIndex<T extends Lane> {
  private readonly byNode = new Map<string, Map<number, T>>();

  get nodeCount(): number {
    return this.byNode.size;
  }

  get({ nodeId, incarnation }: LaneIdentity): T | undefined {
    return this.byNode.get(nodeId)?.get(incarnation);
  }

  /** The lanes of all processes with this node id, each with its incarnation. */
  of(nodeId: string): [number, T][] {
    return [...(this.byNode.get(nodeId) ?? [])];
  }

  /** Returns the lane that the process had before. */
  set(identity: LaneIdentity, lane: T): T | undefined {
    const before = this.get(identity);
    const ofNode = this.byNode.get(identity.nodeId) ?? new Map<number, T>();
    this.byNode.set(identity.nodeId, ofNode.set(identity.incarnation, lane));
    return before;
  }

  /** Returns false if this is not the lane of that process, as after another one has replaced it. */
  delete({ nodeId, incarnation }: LaneIdentity, lane: Lane): boolean {
    const ofNode = this.byNode.get(nodeId);
    if (ofNode?.get(incarnation) !== lane) return false;
    ofNode.delete(incarnation);
    if (ofNode.size === 0) this.byNode.delete(nodeId);
    return true;
  }
}
