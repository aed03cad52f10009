/** The responses of `/cluster/status` and `/cluster/members`. Long ones are kept as bytes and offered as gzip. */
import { Readable } from 'node:stream';
import type { ClusterStatus } from '@muster/contracts';
import type { MemberPart, MemberTest, StatusPart } from '@muster/observability';
import { chooseEncoding } from '../page/choose-encoding.js';
import { JsonBlocks, type JsonList, lengthOf } from './json-blocks.js';
import { membersAnswer } from './members-answer.js';

export interface Body {
  readonly headers?: Readonly<Record<string, string>>;
  /** A stream, or a value to serialise. */
  readonly body: object;
}

/** With fewer members, caching and compression cost more than they save. */
const LONG_FROM = 50;

const asArray = (members: readonly MemberPart[]): object => members;
const byName = (members: readonly MemberPart[]): object => Object.fromEntries(members.map((one) => [one.nodeId, one]));

/** Only complete lists are kept, so a filtered request does not evict them. `accepted` is `Accept-Encoding`. */
export class MemberBodies {
  private readonly wholeStatus = new JsonBlocks(byName);
  private readonly wholeList = new JsonBlocks(asArray);

  async status(status: ClusterStatus, part: StatusPart, accepted: string | undefined): Promise<Body> {
    const { membership, ...head } = part;
    const items = Object.values(membership);
    if (items.length < LONG_FROM) return { body: part };
    const list = { opening: `${JSON.stringify(head).slice(0, -1)},"membership":{`, items, closing: '}}' };
    return bodyOf(part === status ? this.wholeStatus : new JsonBlocks(byName), list, accepted);
  }

  async members(status: ClusterStatus, isAsked: MemberTest, accepted: string | undefined): Promise<Body> {
    const { members } = membersAnswer(status, isAsked);
    if (members.length < LONG_FROM) return { body: { members } };
    const isWhole = members.length === Object.keys(status.membership).length;
    const list = { opening: '{"members":[', items: members, closing: ']}' };
    return bodyOf(isWhole ? this.wholeList : new JsonBlocks(asArray), list, accepted);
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
    body: Readable.from(parts),
  };
}
