/**
 * An entry point is the URL, usually of a proxy, through which members reach us on relayed lanes. While it is down they
 * are all silent, so their silence counts only once the entry point has worked for a while without them.
 *
 * Two things prove that it works: a heartbeat of any member behind it, and a check, in which we call ourselves through it.
 */
import type { ViaTag } from '@muster/contracts';
import type { Effect } from './effect.js';
import type { Lanes } from './lanes.js';
import type { NodeFacts } from './node-facts.js';
import { ENTRY_POINT } from './policy.js';

const VIA_TAG: ViaTag = 'muster-via';
/** Members on different machines mean different proxies by such a URL. */
const LOOPBACK = /^https?:\/\/(localhost|127\.[\d.]+|\[::1\])[:/]/;

export const isRelayed = ({ tags }: Pick<NodeFacts['profile'], 'tags'>): boolean => tags[VIA_TAG] !== undefined;

type Member = Pick<NodeFacts, 'nodeId' | 'profile' | 'isOnBus' | 'directAtMs'>;

interface EntryPoint {
  readonly url: string;
  /** The latest series of proofs without a gap or a failed check. */
  worksSinceMs: number;
  provenAtMs: number;
  /** When a check last passed; -Infinity while none has, as when our network does not lead to that URL. */
  passedAtMs: number;
  checkedAtMs: number;
  usedAtMs: number;
  /** The members behind it that were late at the latest tick. */
  lateIds: string[];
}

/** An entry point that has passed a check before, and through which nothing comes now. */
export interface EntryPointOutage {
  readonly url: string;
  readonly forMs: number;
  /** The members whose heartbeats are missing. */
  readonly nodeIds: readonly string[];
}

export class EntryPoints {
  private readonly known = new Map<string, EntryPoint>();

  constructor(private readonly lanes: Pick<Lanes, 'has'>) {}

  /** Takes a heartbeat that did not come through the bus. */
  heard(node: Member, nowMs: number): void {
    const entry = this.use(node, nowMs);
    // A member may need the entry point for another coordinator, and still reach us directly.
    if (entry !== undefined && !this.lanes.has(node.nodeId)) prove(entry, nowMs);
  }

  /** Takes the result of a check. A failure says nothing where checks do not pass anyway. */
  checked(url: string, hasPassed: boolean, nowMs: number): void {
    for (const entry of this.known.values()) {
      if (entry.url !== url) continue;
      if (hasPassed) {
        entry.passedAtMs = nowMs;
        prove(entry, nowMs);
      } else if (entry.passedAtMs + ENTRY_POINT.uncheckedMs > entry.provenAtMs) entry.worksSinceMs = Infinity;
    }
  }

  /** To be called at every tick. An entry point is checked often while a member behind it is late, and otherwise rarely. */
  dueChecks(late: Iterable<Member>, nowMs: number): Effect[] {
    for (const entry of this.known.values()) entry.lateIds = [];
    for (const node of late) this.use(node, nowMs)?.lateIds.push(node.nodeId);
    const due = new Set<string>();
    for (const [key, entry] of this.known) {
      if (nowMs - entry.usedAtMs > ENTRY_POINT.keptMs) this.known.delete(key);
      const everyMs = entry.lateIds.length > 0 ? ENTRY_POINT.checkEveryMs : ENTRY_POINT.idleCheckEveryMs;
      if (nowMs - entry.checkedAtMs < everyMs || due.size >= ENTRY_POINT.checksPerTick) continue;
      entry.checkedAtMs = nowMs;
      due.add(entry.url);
    }
    return Array.from(due, (url) => ({ kind: 'check-entry', url }));
  }

  /** Why the silence of this member says nothing yet, for people; empty if it counts. `intervalMs` is the member's. */
  doubtAbout(node: Member & Pick<NodeFacts, 'aliveAtMs'>, intervalMs: number, nowMs: number): string {
    const url = urlOf(node);
    if (url === undefined) return '';
    const entry = this.known.get(keyOf(node, url));
    const dueAtMs = (node.directAtMs === -Infinity ? node.aliveAtMs : node.directAtMs) + intervalMs;
    if (entry !== undefined && nowMs - entry.provenAtMs <= ENTRY_POINT.gapMs) {
      const workedMs = entry.provenAtMs - Math.max(entry.worksSinceMs, dueAtMs);
      return workedMs >= ENTRY_POINT.reconnectMs ? '' : `it reports through ${url}, and may still be reconnecting`;
    }
    if (entry !== undefined && entry.passedAtMs !== -Infinity)
      return `it reports through ${url}, which does not answer`;
    // Without this limit, the only member behind such an entry point would never be found dead.
    if (nowMs - dueAtMs >= ENTRY_POINT.uncheckedMs) return '';
    return `it reports through ${url}, which this coordinator cannot check`;
  }

  outages(nowMs: number): EntryPointOutage[] {
    return [...this.known.values()]
      .filter((entry) => entry.lateIds.length > 0 && entry.passedAtMs !== -Infinity)
      .map(({ url, provenAtMs, lateIds }) => ({
        url,
        forMs: Math.round(nowMs - provenAtMs),
        nodeIds: lateIds.toSorted(),
      }))
      .filter(({ forMs }) => forMs > ENTRY_POINT.gapMs);
  }

  private use(node: Member, nowMs: number): EntryPoint | undefined {
    const url = urlOf(node);
    if (url === undefined) return undefined;
    const key = keyOf(node, url);
    const entry = this.known.get(key) ?? unproven(url);
    entry.usedAtMs = nowMs;
    if (this.known.size < ENTRY_POINT.countMax) this.known.set(key, entry);
    return entry;
  }
}

const urlOf = ({ profile, isOnBus }: Member): string | undefined => (isOnBus ? undefined : profile.tags[VIA_TAG]);

const keyOf = ({ nodeId }: Member, url: string): string => (LOOPBACK.test(url) ? `${nodeId} ${url}` : url);

const unproven = (url: string): EntryPoint => ({
  url,
  worksSinceMs: Infinity,
  provenAtMs: -Infinity,
  passedAtMs: -Infinity,
  checkedAtMs: -Infinity,
  usedAtMs: -Infinity,
  lateIds: [],
});

function prove(entry: EntryPoint, nowMs: number): void {
  const isContinued = nowMs - entry.provenAtMs <= ENTRY_POINT.gapMs;
  entry.worksSinceMs = isContinued ? Math.min(entry.worksSinceMs, nowMs) : nowMs;
  entry.provenAtMs = nowMs;
}

interface Known {
  readonly reception: { readonly entryPoints: Pick<EntryPoints, 'doubtAbout'> };
  readonly nodes: { readonly detectors: { rhythm(nodeId: string): { readonly intervalMs: number } | null } };
}

/** `EntryPoints.doubtAbout`, with the member's own interval. */
export const doubtAboutEntry = (node: NodeFacts, { reception, nodes }: Known, nowMs: number): string =>
  reception.entryPoints.doubtAbout(node, nodes.detectors.rhythm(node.nodeId)?.intervalMs ?? 0, nowMs);
