/** Collects the Raft status of every coordinator. */
import { messageOf } from '@muster/base';
import type { RaftPeer, RaftStatus } from '@muster/contracts';
import { noWeakerThan } from '@muster/net';
import type { CliError } from '../exit-codes.js';
import { clusterRefuses, coordinatorsBehind, noCluster } from './cluster-client.js';
import { getJson, type Token } from './http-json.js';
import { tokenAt } from './token-rule.js';

/** Bounds the wait for a frozen coordinator. Milliseconds. */
const ANSWER_MS_MAX = 3_000;

export interface CoordinatorReply {
  readonly url: string;
  /** Null if the address gave no Raft status. */
  readonly status: RaftStatus | null;
  /** Why `status` is null. */
  readonly why: string;
}

export interface RaftView {
  /** Coordinators that answered, by node id. */
  readonly answers: readonly (CoordinatorReply & { readonly status: RaftStatus })[];
  /** The leader of the latest known term; null if no coordinator claims to lead. */
  readonly leader: RaftStatus | null;
  /** The most current status: the leader's, else the one with the highest term and commit index. */
  readonly best: RaftStatus;
  /** Group members sorted by node id, each with its own status if it answered. */
  readonly members: readonly { readonly peer: RaftPeer; readonly status: RaftStatus | null }[];
}

/**
 * Queries the given addresses, then the Raft peers and the coordinators that they list. The latter may have formed a
 * separate group.
 */
export async function readRaft(urls: readonly string[], token?: Token): Promise<RaftView> {
  const first = await Promise.all(urls.map((url) => replyOf(url, token)));
  const answering = first.filter(({ status, why }) => status !== null || why === NO_COORDINATOR).map(({ url }) => url);
  const behind = (await Promise.all(answering.map((url) => coordinatorsBehind(url, token)))).flat();
  // Raft peers know the secret, so they may receive the token. Addresses in the membership are untrusted.
  const peers = first.flatMap(
    ({ url, status }) => status?.peers.map(({ httpUrl }) => noWeakerThan(url, httpUrl)) ?? [],
  );
  const others = new Set(
    [...behind, ...peers].map((url) => url.replace(/\/+$/, '')).filter((url) => !urls.includes(url)),
  );
  const ask = (url: string): Promise<CoordinatorReply> => replyOf(url, tokenAt(url, [...urls, ...peers], token));
  const replies = [...first, ...(await Promise.all([...others].map(ask)))];
  const answers = [
    ...new Map(replies.filter(hasAnswered).map((reply) => [reply.status.nodeId, reply])).values(),
  ].toSorted((a, b) => (a.status.nodeId < b.status.nodeId ? -1 : 1));
  const newest = answers
    .map(({ status }) => status)
    .toSorted((a, b) => b.term - a.term || b.commitIndex - a.commitIndex);
  const leader = newest.find(({ state }) => state === 'leader') ?? null;
  const best = leader ?? newest[0];
  if (best === undefined) throw noStatus(replies);
  const members = best.peers
    .toSorted((a, b) => (a.nodeId < b.nodeId ? -1 : 1))
    .map((peer) => ({ peer, status: answers.find(({ status }) => status.nodeId === peer.nodeId)?.status ?? null }));
  return { answers, leader, best, members };
}

function noStatus(replies: readonly CoordinatorReply[]): CliError {
  const reasons = replies.map(({ url, why }) => `${url}: ${why}`);
  if (replies.some(({ why }) => /^answered 40[13]$/.test(why))) return clusterRefuses(reasons);
  const advice = replies.some(({ why }) => why === NO_COORDINATOR)
    ? "This needs a coordinator's own port. Run it on a coordinator's machine, or name one: --url https://HOST:8081"
    : 'Start a cluster with `npm start`, or say where a coordinator is: --url http://HOST:8081';
  return noCluster('no coordinator answers.', reasons, advice);
}

const NO_COORDINATOR = 'it is not a coordinator';
const hasAnswered = (reply: CoordinatorReply): reply is CoordinatorReply & { status: RaftStatus } =>
  reply.status !== null;

async function replyOf(url: string, token: Token): Promise<CoordinatorReply> {
  try {
    const { status, body } = await getJson(`${url}/raft/status`, ANSWER_MS_MAX, { token });
    if (status === 200 && looksLikeStatus(body)) return { url, status: body, why: '' };
    return { url, status: null, why: status === 404 ? NO_COORDINATOR : `answered ${status}` };
  } catch (error) {
    return { url, status: null, why: messageOf(error) };
  }
}

/** Checks only enough to print the status safely. */
function looksLikeStatus(body: unknown): body is RaftStatus {
  if (typeof body !== 'object' || body === null) return false;
  const { nodeId, state, term, commitIndex, peers } = body as Partial<RaftStatus>;
  return (
    typeof nodeId === 'string' &&
    typeof state === 'string' &&
    typeof term === 'number' &&
    typeof commitIndex === 'number' &&
    Array.isArray(peers)
  );
}
