/** Fetches from consumers the events that coordinators no longer keep, and the history that follows from them. */
import { messageOf } from '@muster/base';
import { indexOf, NEWEST, pageOf, type PastQuery } from '@muster/cluster-api';
import { passFor } from '@muster/config';
import {
  clusterEventSchema,
  type ClusterStatus,
  EVENTS_LIMIT_MAX,
  isOfOwnService,
  type PastEvents,
} from '@muster/contracts';
import type { ClientTls } from '@muster/net';
import { AppError } from '@muster/service-host';
import { upgradeEvent, upgradeHistory } from '@muster/upgrade';
import { Agent } from 'undici';
import { z } from 'zod';
import { connectorFor } from '../connector.js';

/** Timeouts for connecting and for the response, which needs a database query. Milliseconds. */
const CONNECT_MS_MAX = 1000;
const ANSWER_MS_MAX = 8000;
/** Maximum number of consumers tried. */
const ATTEMPTS_MAX = 2;
/** Extra events requested, so that a page can end with a complete log entry. */
const BEYOND = 50;

const answerSchema = z.object({ items: z.array(clusterEventSchema), nextCursor: z.string().nullable() });
const refusalSchema = z.object({ code: z.string().optional(), message: z.string() });

export class StoredEvents {
  private readonly agent: Agent;

  /** `token` returns the gateway's own token, if the gateway requires its readers to authenticate. */
  constructor(
    tls: ClientTls,
    private readonly token: () => string | undefined = () => undefined,
  ) {
    this.agent = new Agent({
      connect: connectorFor(tls, CONNECT_MS_MAX),
      headersTimeout: ANSWER_MS_MAX,
      bodyTimeout: ANSWER_MS_MAX,
      connections: 4,
    });
  }

  /** Fills a short page with older, stored events. If no consumer answers, `missing` says so. */
  async addTo(kept: PastEvents, past: PastQuery, status: ClusterStatus | null): Promise<PastEvents> {
    const before = Math.min(past.before, kept.nextBefore ?? past.before);
    const rest = { ...past, before, limit: past.limit - kept.events.length };
    let fault = 'no consumer is there';
    for (const base of consumersIn(status).slice(0, ATTEMPTS_MAX)) {
      try {
        const { events, nextBefore } = await this.page(new URL(`events?${queryOf(rest, status)}`, base), rest);
        return { events: [...kept.events, ...events], nextBefore, missing: null };
      } catch (error) {
        fault = faultAt(base, error);
      }
    }
    const where = before === NEWEST ? 'What happened' : `What happened before index ${before}`;
    return { ...kept, missing: `${where} is stored by consumers, and none of them answers (${fault})` };
  }

  /** The answer of the healthiest consumer that can give one. `path` has no leading slash. */
  async read(path: string, status: ClusterStatus): Promise<unknown> {
    let fault = 'none is running';
    for (const base of consumersIn(status).slice(0, ATTEMPTS_MAX)) {
      try {
        return upgradeHistory((await this.get(new URL(path, base))) as object);
      } catch (error) {
        if (error instanceof AppError) throw error;
        fault = faultAt(base, error);
      }
    }
    throw new AppError('NO_MEMBER', `consumers store the history, and none answers (${fault})`, { statusCode: 503 });
  }

  async close(): Promise<void> {
    await this.agent.destroy();
  }

  /** Throws an `AppError` only if every consumer would refuse the query. */
  private async get(url: URL): Promise<unknown> {
    const token = this.token();
    const pass = token === undefined ? {} : { authorization: `Bearer ${passFor(token, 'viewer', url.origin)}` };
    const { statusCode, body } = await this.agent.request({
      origin: url.origin,
      path: url.pathname + url.search,
      method: 'GET',
      headers: { accept: 'application/json', ...pass },
    });
    const answer: unknown = await body.json();
    if (statusCode === 200) return answer;
    const { code, message = `answered ${statusCode}` } = refusalSchema.safeParse(answer).data ?? {};
    if (code === 'QUERY_INVALID' || code === 'HISTORY_UNKNOWN') throw new AppError(code, message, { statusCode });
    throw new Error(message);
  }

  private async page(url: URL, rest: PastQuery): Promise<PastEvents> {
    const { items, nextCursor } = answerSchema.parse(await this.get(url));
    const sorted = items.map(upgradeEvent).toSorted((one, other) => indexOf(other) - indexOf(one));
    const last = sorted.at(-1);
    if (nextCursor === null || last === undefined) return pageOf(rest, sorted, 0, '');
    // The last log entry may be incomplete.
    const whole = sorted.filter((event) => indexOf(event) !== indexOf(last));
    const page = pageOf(rest, whole.length === 0 ? sorted : whole, 0, '');
    return { ...page, nextBefore: page.nextBefore ?? indexOf(whole.at(-1) ?? last) };
  }
}

const faultAt = (base: string, error: unknown): string => `${base}: ${messageOf(error)}`;

function queryOf({ before, limit, filters }: PastQuery, status: ClusterStatus | null): string {
  const query = new URLSearchParams({ limit: String(Math.min(limit + BEYOND, EVENTS_LIMIT_MAX)) });
  if (before !== NEWEST) query.set('before', String(before));
  // A refounded cluster restarts its indexes, so exclude the events of its predecessor.
  if (typeof status?.clusterId === 'string') query.set('source', `/muster/${status.cluster}/${status.clusterId}`);
  for (const [name, values] of Object.entries(filters)) if (values.length > 0) query.set(name, values.join(','));
  return query.toString();
}

const consumersIn = (status: ClusterStatus | null): string[] =>
  Object.values(status?.membership ?? {})
    .filter(
      (member) => isOfOwnService('consumer', member) && ['HEALTHY', 'DEGRADED', 'JOINING'].includes(member.status),
    )
    .filter(({ excluded }) => excluded === undefined)
    .toSorted((one, other) => other.healthScore - one.healthScore)
    .flatMap(({ httpUrl }) => (httpUrl === null ? [] : [httpUrl.endsWith('/') ? httpUrl : `${httpUrl}/`]));
