/**
 * Knows the consumers of all databases: their addresses and health scores from the membership, and from each of them
 * what its database holds. While no coordinator answers, the last membership stays in use.
 */
import type { CoordinatorSource } from '@muster/agent';
import { withinMsOrThrow } from '@muster/base';
import { isOfOwnService, listOwnNames, type Logger } from '@muster/contracts';
import { furthest, hasReached, type Holder, type Offsets, type Progress } from '@muster/log-query';
import { z } from 'zod';
import { reasonOf } from '../database/error-facts.js';
import type { StoredHolding } from '../sink/holdings.js';
import type { PeerHttp } from './peer-http.js';
import { reportSchema } from './schemas.js';

/** `GET /parts`. */
export interface Report extends StoredHolding, Progress {
  /** `consumer.group`. */
  readonly group: string;
}

export interface Peer extends Report, Holder {
  readonly nodeId: string;
  /** Null for this consumer. */
  readonly url: string | null;
  /** Why the latest request for its report failed; the report is then an older one. */
  readonly fault: string | null;
}

export interface PeersParts {
  readonly nodeId: string;
  readonly group: string;
  readonly databases: readonly string[];
  readonly ownReport: () => Promise<Report>;
  readonly coordinators: CoordinatorSource;
  readonly token: () => string | undefined;
  readonly http: PeerHttp;
  readonly logger: Logger;
}

type Member = Pick<Peer, 'nodeId' | 'url' | 'healthScore'>;

const membersSchema = z.object({
  members: z.array(
    z.object({
      nodeId: z.string(),
      service: z.string(),
      tags: z.record(z.string(), z.string()).optional(),
      status: z.string(),
      httpUrl: z.string().nullable(),
      healthScore: z.number(),
      excluded: z.unknown().optional(),
    }),
  ),
});

const ANSWER_MS_MAX = 2000;
/** A database is up to date if it has everything that any database had this many refreshes ago. */
const REFRESHES_BEHIND_MAX = 2;

export class Peers {
  /** This consumer comes first. */
  all: readonly Peer[] = [];
  private members: readonly Member[] = [];
  private coordinatorAt = 0;
  private isMembershipLost = false;
  /** Includes databases that no longer answer: what they stored is still expected of the others. */
  private readonly offsetsByDatabase = new Map<string, Offsets>();
  private fronts: readonly Offsets[] = [];

  constructor(private readonly parts: PeersParts) {}

  /** The offsets that every up-to-date database has reached. */
  get expected(): Offsets {
    return this.fronts[0] ?? {};
  }

  get answering(): Peer[] {
    return this.all.filter(({ fault }) => fault === null);
  }

  /** Never rejects. */
  async refresh(): Promise<void> {
    await this.readMembers();
    const { nodeId, group, databases } = this.parts;
    const own = { nodeId, healthScore: 100, ...this.members.find((one) => one.nodeId === nodeId), url: null };
    const members = [own, ...this.members.filter((one) => one.nodeId !== nodeId)];
    const peers = (await Promise.all(members.map((member) => this.ask(member)))).flatMap((peer) =>
      peer?.group === group && databases.includes(peer.database) ? [peer] : [],
    );
    for (const { database, offsets, fault } of peers) if (fault === null) this.offsetsByDatabase.set(database, offsets);
    this.fronts = [...this.fronts.slice(-REFRESHES_BEHIND_MAX), furthest([...this.offsetsByDatabase.values()])];
    this.all = peers.map((peer) => ({ ...peer, isCurrent: hasReached(peer, this.expected) }));
  }

  /** A consumer that fails to report stays known as a last resort. */
  private async ask(member: Member): Promise<Omit<Peer, 'isCurrent'> | null> {
    const { ownReport, http } = this.parts;
    try {
      const report =
        member.url === null
          ? await withinMsOrThrow(ownReport(), ANSWER_MS_MAX, () => new Error('no answer in time'))
          : reportSchema.parse(await http.get(member.url, '/parts', { signal: AbortSignal.timeout(ANSWER_MS_MAX) }));
      return { ...report, ...member, fault: null };
    } catch (error) {
      const known = this.all.find(({ nodeId }) => nodeId === member.nodeId);
      return known === undefined
        ? null
        : { ...known, ...member, isIdle: false, healthScore: 0, fault: reasonOf(error) };
    }
  }

  /** Asks the coordinator that answered last, then the others. */
  private async readMembers(): Promise<void> {
    const { coordinators, token, http, logger } = this.parts;
    const urls = typeof coordinators === 'function' ? await coordinators().catch(() => []) : coordinators;
    let reason = 'no address of a coordinator is known';
    // During an outage one attempt per refresh is enough; more would delay the reports.
    for (let left = Math.min(urls.length, this.isMembershipLost ? 1 : Infinity); left > 0; left--) {
      try {
        const query = { service: listOwnNames('consumer').join() };
        const request = { query, token: token(), signal: AbortSignal.timeout(ANSWER_MS_MAX) };
        const answer = await http.get(urls[this.coordinatorAt % urls.length] ?? '', '/cluster/members', request);
        this.members = this.withAnswering(membersSchema.parse(answer).members);
        this.isMembershipLost = false;
        return;
      } catch (error) {
        reason = reasonOf(error);
        this.coordinatorAt++;
      }
    }
    if (!this.isMembershipLost)
      logger.warn({ reason }, 'no coordinator lists the consumers: queries use those that are already known');
    this.isMembershipLost = true;
  }

  /** Keeps consumers that still answer, since a coordinator that has just started may not list them yet. */
  private withAnswering(listed: z.output<typeof membersSchema>['members']): Member[] {
    const excluded = new Set(listed.filter((member) => member.excluded !== undefined).map(({ nodeId }) => nodeId));
    const living = listed.flatMap(({ nodeId, service, tags, status, httpUrl: url, healthScore }) =>
      !isOfOwnService('consumer', { service, tags }) || url === null || status === 'DOWN' || status === 'LEFT'
        ? []
        : [{ nodeId, url, healthScore }],
    );
    const unlisted = this.answering.filter(
      (peer) => !living.some(({ nodeId, url }) => nodeId === peer.nodeId || url === peer.url),
    );
    return [...living, ...unlisted.map(({ nodeId, url, healthScore }) => ({ nodeId, url, healthScore }))].filter(
      ({ nodeId }) => !excluded.has(nodeId),
    );
  }
}
