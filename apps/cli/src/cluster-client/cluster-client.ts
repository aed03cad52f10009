/** Asks some gateways and coordinators in turn, until one gives a usable answer. */
import { messageOf } from '@muster/base';
import type { ClusterStatus } from '@muster/contracts';
import { noWeakerThan } from '@muster/net';
import { upgradeStatus } from '@muster/upgrade/answers';
import { CliError, EXIT } from '../exit-codes.js';
import { getJson, isOverloaded, type JsonAnswer, type Token } from './http-json.js';
import { tokenAt } from './token-rule.js';

const ANSWER_MS_MAX = 5_000;

export interface StatusAnswer {
  readonly url: string;
  readonly status: ClusterStatus;
}

/** Prefers the first answer with a quorum: a server that is cut off or still joining has stale data or none. */
export async function readStatus(urls: readonly string[], token?: Token): Promise<StatusAnswer> {
  const refusals: string[] = [];
  let alone: StatusAnswer | null = null;
  let isClosed = false;
  let isBusy = false;
  for (const url of urls) {
    try {
      const { status, body } = await getJson(`${url}/cluster/status`, ANSWER_MS_MAX, { token });
      isBusy ||= isOverloaded({ status, body });
      isClosed ||= ['UNAUTHENTICATED', 'FORBIDDEN'].includes(codeOf(body));
      if (status !== 200 || !looksLikeStatus(body)) refusals.push(`${url}: answered ${status}${errorOf(body)}`);
      else if (body.hasQuorum) return { url, status: upgradeStatus(body) };
      else alone ??= { url, status: upgradeStatus(body) };
    } catch (error) {
      refusals.push(`${url}: ${messageOf(error)}`);
    }
  }
  if (alone !== null) return alone;
  if (isBusy && !isClosed)
    throw noCluster('the cluster is overloaded with reads.', refusals, 'Its log names who sends them.');
  throw isClosed ? clusterRefuses(refusals) : nobodyAnswers(refusals);
}

/**
 * Tries the addresses in turn and returns the first successful body. If a gateway does not serve the path, the
 * coordinators that it lists are tried too. A server error, as during shutdown, moves on to the next address; a
 * rejected request throws at once. `unknownMember` replaces the server's message for an unknown member, which names an
 * API path. `ask` receives `proof` as its token only for hosts in `urls`.
 */
export async function askFirst(
  urls: readonly string[],
  ask: (url: string, token: Token) => Promise<JsonAnswer>,
  {
    unknownMember,
    token,
    proof = token,
  }: { readonly unknownMember?: () => Promise<string>; readonly token?: Token; readonly proof?: Token } = {},
): Promise<unknown> {
  const refusals: string[] = [];
  /** Answers of servers that do not serve this path. */
  const strangers: string[] = [];
  const queue = [...urls];
  let isAnswered = false;
  let gatewayUrl: string | null = null;
  for (const url of queue) {
    try {
      const proofThere = tokenAt(url, urls, proof);
      const { status, body } = await ask(url, proofThere);
      if (status >= 200 && status < 300) return body;
      if ((status === 401 || status === 403) && proofThere !== proof) {
        refusals.push(`${url}: requires a token, which is sent only to hosts that you name: --url ${url}`);
        continue;
      }
      const code = codeOf(body);
      const isStranger = code === 'NOT_FOUND';
      if (code === 'MEMBER_UNKNOWN') throw new CliError(EXIT.usage, (await unknownMember?.()) ?? messageIn(body));
      if (code !== '' && !isStranger && status < 500)
        throw new CliError(code === 'PEER_UNKNOWN' ? EXIT.usage : EXIT.failed, messageIn(body));
      isAnswered ||= code !== '' && !isStranger;
      if (isStranger && gatewayUrl === null) {
        gatewayUrl = url;
        queue.push(...(await coordinatorsBehind(url, token)).filter((known) => !queue.includes(known)));
      }
      (isStranger ? strangers : refusals).push(`${url}: answered ${status}${errorOf(body)}`);
    } catch (error) {
      if (error instanceof CliError) throw error;
      refusals.push(`${url}: ${messageOf(error)}`);
    }
  }
  if (gatewayUrl !== null && !isAnswered)
    throw noCluster(
      'only a coordinator can do that, and none answers.',
      [...strangers, ...refusals],
      'Name one: --url http://HOST:8081',
    );
  if (isAnswered)
    throw new CliError(
      EXIT.failed,
      ['no coordinator or gateway could do that right now.', ...refusals.map((line) => `  ${line}`)].join('\n'),
    );
  throw nobodyAnswers(refusals);
}

/** Addresses of the coordinators that a gateway lists; empty if the request fails. */
export async function coordinatorsBehind(url: string, token?: Token): Promise<string[]> {
  try {
    const { body } = await getJson(`${url}/cluster/status`, ANSWER_MS_MAX, { token });
    if (!looksLikeStatus(body)) return [];
    return Object.values(body.membership).flatMap(({ service, status, httpUrl }) =>
      service === 'coordinator' && status !== 'DOWN' && status !== 'LEFT' && httpUrl !== null
        ? [noWeakerThan(url, httpUrl)]
        : [],
    );
  } catch {
    return [];
  }
}

export const noCluster = (headline: string, refusals: readonly string[], advice: string): CliError =>
  new CliError(EXIT.noCluster, [headline, ...refusals.map((line) => `  ${line}`), advice].join('\n'));

/** The exit code is that of an absent cluster: scripts depend on it. */
export const clusterRefuses = (refusals: readonly string[]): CliError =>
  noCluster(
    'the cluster refuses the request.',
    refusals,
    'Give a token with the role viewer or operator: --token-file FILE, or MUSTER_TOKEN',
  );

const nobodyAnswers = (refusals: readonly string[]): CliError =>
  noCluster(
    'no cluster answers.',
    refusals,
    'Check that it runs there. Start one with `npm start` or `muster server`, or name another: --url http://HOST:8080',
  );

/** Checks only enough to print the status safely. The servers enforce the full schema. */
function looksLikeStatus(body: unknown): body is ClusterStatus {
  if (typeof body !== 'object' || body === null) return false;
  const { totalNodes, healthyNodes, hasQuorum, membership } = body as Partial<ClusterStatus>;
  return (
    typeof totalNodes === 'number' &&
    typeof healthyNodes === 'number' &&
    typeof hasQuorum === 'boolean' &&
    typeof membership === 'object' &&
    membership !== null
  );
}

const errorOf = (body: unknown): string => (messageIn(body) === '' ? '' : ` (${messageIn(body)})`);
/** Matches a coordinator's advice to use an API parameter, for which commands have no option. */
const API_ADVICE = /\s*Take consistency=stale [^.]*$/;
const messageIn = (body: unknown): string => textIn(body, 'message').replace(API_ADVICE, '');
const codeOf = (body: unknown): string => textIn(body, 'code');

function textIn(body: unknown, key: string): string {
  const value: unknown = typeof body === 'object' && body !== null ? Reflect.get(body, key) : undefined;
  return typeof value === 'string' ? value : '';
}
