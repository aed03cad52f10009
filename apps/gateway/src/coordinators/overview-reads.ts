/**
 * Answers the web page's queries by combining sources: past events (from coordinators, then from consumers),
 * problems and the list of coordinators. Other queries are forwarded unchanged.
 */
import { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { messageOf } from '@muster/base';
import { coordinatorsOf, NEWEST, pastQuery, type PastQuery } from '@muster/cluster-api';
import { type CoordinatorsView, type PastEvents, pastEventsSchema, raftStatusSchema } from '@muster/contracts';
import { AppError, isLoopback } from '@muster/service-host';
import type { ActionRequest, ConsistentAnswer, ConsistentReads } from '../view/consistent-reads.js';
import type { MembershipView } from '../view/membership-view.js';
import type { StoredEvents } from './stored-events.js';

export interface OverviewReadsOptions {
  readonly nodeId: string;
  readonly httpUrl?: string;
  readonly reads: ConsistentReads;
  readonly view: Pick<MembershipView, 'status'>;
  readonly stored: Pick<StoredEvents, 'addTo' | 'close'>;
}

/** Carries a response other than 200, to be forwarded unchanged. */
class Refused extends Error {
  constructor(readonly answer: ConsistentAnswer) {
    super(`answered ${answer.statusCode}`);
  }
}

type Read = (path: string) => Promise<unknown>;

function sharesHost({ coordinators }: CoordinatorsView, ownUrl = ''): boolean {
  const [own, other] = [ownUrl, coordinators[0]?.httpUrl ?? ''].map((url) => URL.parse(url)?.hostname);
  return coordinators.length === 1 && own !== undefined && own === other && !isLoopback(own);
}

export class OverviewReads implements ConsistentReads {
  constructor(private readonly options: OverviewReadsOptions) {}

  async ask(path: string, authorization?: string): Promise<ConsistentAnswer> {
    const { reads } = this.options;
    if (/^\/cluster\/problems\/?$/.test(path)) return this.problems(path, authorization);
    const answer = this.answerOf(path);
    if (answer === null) return reads.ask(path, authorization);
    try {
      const body = await answer(async (requestPath) => bodyOf(await reads.ask(requestPath, authorization)));
      return { statusCode: 200, headers: {}, body };
    } catch (error) {
      if (error instanceof Refused) return error.answer;
      throw error;
    }
  }

  perform(path: string, given: ActionRequest): Promise<ConsistentAnswer> {
    return this.options.reads.perform(path, given);
  }

  async close(): Promise<void> {
    await Promise.all([this.options.reads.close(), this.options.stored.close()]);
  }

  /** Null if the query is simply forwarded. */
  private answerOf(path: string): ((ask: Read) => Promise<object>) | null {
    switch (path.replace(/\?.*$/s, '')) {
      case '/cluster/events': {
        const past = pastQuery(path);
        return past === null ? null : (ask) => this.events(past, path, ask);
      }
      case '/cluster/coordinators':
        return (ask) => this.coordinators(ask);
      default:
        return null;
    }
  }

  private async events(past: PastQuery, path: string, ask: Read): Promise<PastEvents> {
    const kept = await ask(path)
      .then((body) => pastEventsSchema.parse(body))
      .catch((error: unknown): PastEvents => {
        // Stored events remain available without coordinators.
        if (isUnanswered(error))
          return { events: [], nextBefore: past.before === NEWEST ? null : past.before, missing: messageOf(error) };
        throw error;
      });
    return kept.missing === null || kept.events.length >= past.limit
      ? kept
      : this.options.stored.addTo(kept, past, this.options.view.status());
  }

  /** Falls back to the view when no coordinator answers, because that is when people most need the problems. */
  private async problems(path: string, authorization: string | undefined): Promise<ConsistentAnswer> {
    const { reads, view, nodeId } = this.options;
    const status = view.status();
    if (status === null) return reads.ask(path, authorization);
    const answer = await reads.ask(path, authorization).catch((error: unknown) => {
      if (isUnanswered(error)) return null;
      throw error;
    });
    if (answer !== null && answer.statusCode !== 503) return answer;
    if (answer?.body instanceof Readable) answer.body.resume();
    const { problemsFrom } = await import('../view/own-problems.js');
    return { statusCode: 200, headers: {}, body: problemsFrom(status, nodeId) };
  }

  private async coordinators(ask: Read): Promise<CoordinatorsView> {
    try {
      // Only the leader is in contact with all coordinators. Without a leader, ask any of them.
      const status = await ask('/raft/status?consistency=leader').catch((error: unknown) => {
        if (isUnanswered(error)) return ask('/raft/status');
        throw error;
      });
      const view = coordinatorsOf(raftStatusSchema.parse(status));
      return sharesHost(view, this.options.httpUrl) ? { ...view, sharesHost: true } : view;
    } catch (error) {
      if (isUnanswered(error)) return this.unanswering();
      throw error;
    }
  }

  /** Fallback when none answers: the coordinators of the last view, shown as silent. */
  private unanswering(): CoordinatorsView {
    const { membership = {}, term = 0 } = this.options.view.status() ?? {};
    return {
      leaderId: null,
      term,
      hasQuorum: false,
      mayFail: 0,
      servedBy: null,
      coordinators: Object.values(membership)
        .filter(({ service, status }) => service === 'coordinator' && status !== 'LEFT')
        .toSorted((one, other) => (one.nodeId < other.nodeId ? -1 : 1))
        .map(({ nodeId, httpUrl }) => ({
          nodeId,
          state: 'silent',
          voter: true,
          behind: null,
          // The age of the view is the time without a quorum, and the last of them may have answered long after that.
          silentMs: null,
          rttMs: null,
          httpUrl: httpUrl ?? '',
        })),
    };
  }
}

async function bodyOf(answer: ConsistentAnswer): Promise<unknown> {
  if (answer.statusCode !== 200) throw new Refused(answer);
  return answer.body instanceof Readable ? json(answer.body) : answer.body;
}

/** No coordinator is reachable, or none can answer now. */
const isUnanswered = (error: unknown): boolean =>
  (error instanceof AppError && error.code === 'NO_COORDINATOR') ||
  (error instanceof Refused && error.answer.statusCode === 503);
