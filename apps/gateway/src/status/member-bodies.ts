/**
 * The responses of `/cluster/status` and `/cluster/members`. Long ones are kept as bytes and offered as gzip.
 *
 * A pulse changes every member. A complete list that is being polled is therefore encoded after each pulse, ahead of
 * the next request. Every request still compares the kept bytes with the current view.
 */
import { chooseEncoding } from '@muster/service-host';
import { Readable } from 'node:stream';
import type { MemberPart, MemberTest, StatusPart } from '@muster/cluster-api';
import type { ClusterStatus } from '@muster/contracts';
import { byName, JsonBlocks, type JsonList, lengthOf } from '../view/json-blocks.js';
import { membersAnswer } from '../view/members-answer.js';
import type { MembershipView } from '../view/membership-view.js';

export interface Body {
  readonly headers?: Readonly<Record<string, string>>;
  /** Bytes, a stream, or a value to serialise. */
  readonly body: object;
}

/** With fewer members, caching and compression cost more than they save. */
const LONG_FROM = 50;
/** How long after a request its list counts as being polled. */
const POLLED_MS = 20_000;

const isPolled = ({ encodedAtMs }: JsonBlocks<MemberPart>): boolean => performance.now() - encodedAtMs < POLLED_MS;
const asArray = (members: readonly MemberPart[]): object => members;

/** Only complete lists are kept, so a filtered request does not evict them. `accepted` is `Accept-Encoding`. */
export class MemberBodies {
  private readonly wholeStatus = new JsonBlocks<MemberPart>(byName);
  private readonly wholeList = new JsonBlocks(asArray);
  private isPreparing = false;

  constructor(private readonly view: Pick<MembershipView, 'listen' | 'status'>) {
    // A failure shows in the next request, which needs the same blocks.
    view.listen(({ kind }) => kind === 'pulse' && void this.prepare().catch(() => undefined));
  }

  async status(status: ClusterStatus, part: StatusPart, accepted: string | undefined): Promise<Body> {
    const { membership, ...head } = part;
    const items = Object.values(membership);
    if (items.length < LONG_FROM) return { body: part };
    const list = { opening: `${JSON.stringify(head).slice(0, -1)},"membership":{`, items, closing: '}}' };
    return bodyOf(part === status ? this.wholeStatus : new JsonBlocks(byName), list, accepted);
  }

  async members(status: ClusterStatus, isRequested: MemberTest, accepted: string | undefined): Promise<Body> {
    const { members } = membersAnswer(status, isRequested);
    if (members.length < LONG_FROM) return { body: { members } };
    const isWhole = members.length === Object.keys(status.membership).length;
    const list = { opening: '{"members":[', items: members, closing: ']}' };
    return bodyOf(isWhole ? this.wholeList : new JsonBlocks(asArray), list, accepted);
  }

  private async prepare(): Promise<void> {
    if (this.isPreparing) return;
    this.isPreparing = true;
    const current = () => this.view.status() ?? { membership: {} };
    try {
      if (isPolled(this.wholeStatus)) await this.wholeStatus.prepare(Object.values(current().membership));
      if (isPolled(this.wholeList)) await this.wholeList.prepare(membersAnswer(current(), () => true).members);
    } finally {
      this.isPreparing = false;
    }
  }
}

async function bodyOf<T>(blocks: JsonBlocks<T>, list: JsonList<T>, accepted: string | undefined): Promise<Body> {
  const isGzip = chooseEncoding(accepted, ['gzip']) !== null;
  const parts = await blocks.encode(list, isGzip);
  return {
    headers: {
      'content-type': 'application/json; charset=utf-8',
      'content-length': String(lengthOf(parts)),
      vary: 'Accept-Encoding',
      ...(isGzip && { 'content-encoding': 'gzip' }),
    },
    body: isGzip ? Buffer.concat(parts) : Readable.from(parts),
  };
}
