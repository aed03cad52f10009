/**
 * Answers queries that go beyond the view when members are in a shared backend. Reads the backend first, unless a stale
 * answer will do.
 */
import { memberQuery, statusQuery, unknownMember } from '@muster/cluster-api';
import { type Consistency, CONSISTENCIES, READ_HEADERS, type Why } from '@muster/contracts';
import { accountOf, recordFactsOf } from '@muster/membership';
import { AppError } from '@muster/service-host';
import { membersAnswer } from '../status/members-answer.js';
import { overviewWithoutCoordinators } from '../status/overview-answers.js';
import type { GivenOrder, ConsistentAnswer, ConsistentReads } from '../view/consistent-reads.js';
import { TERM } from './agreed-members.js';
import { withBackend } from './backend-error.js';
import { carryOut } from './backend-orders.js';
import type { BackendView } from './backend-view.js';
import { eventPage } from './cluster-events.js';

const LIMIT_DEFAULT = 100;
const LIMIT_MAX = 1000;

export interface BackendReadsOptions {
  readonly view: BackendView;
  readonly cluster: string;
  readonly nodeId: string;
  /** Closes the lanes of agents. */
  readonly close: () => void;
}

export class BackendReads implements ConsistentReads {
  constructor(private readonly options: BackendReadsOptions) {}

  async ask(path: string): Promise<ConsistentAnswer> {
    const { view, nodeId } = this.options;
    const url = new URL(path, 'http://gateway');
    const consistency = consistencyOf(url, view.fault === '');
    if (consistency !== 'stale')
      await withBackend('the shared backend does not say what is agreed now', () => view.newest());
    const headers = {
      [READ_HEADERS.index]: String(view.members.index),
      [READ_HEADERS.term]: String(TERM),
      [READ_HEADERS.ageMs]: String(Math.round(Math.min(view.ageMs(), Number.MAX_SAFE_INTEGER))),
      [READ_HEADERS.servedBy]: nodeId,
    };
    return { statusCode: 200, headers, body: this.answer(url, consistency) };
  }

  async order(path: string, { body }: GivenOrder): Promise<ConsistentAnswer> {
    return { statusCode: 200, headers: {}, body: await carryOut(this.options.view, path, body) };
  }

  async close(): Promise<void> {
    this.options.close();
  }

  private answer(url: URL, consistency: Consistency): object {
    const { view, cluster, nodeId } = this.options;
    const status = view.status();
    if (status === null)
      throw new AppError('VIEW_UNKNOWN', `this gateway knows nothing of the cluster yet: ${view.readiness().detail}`, {
        statusCode: 503,
      });
    const overview = overviewWithoutCoordinators(url.pathname + url.search, status, () =>
      eventPage(cluster, view.members, view.members.forgottenIndex, Number.MAX_SAFE_INTEGER),
    );
    if (overview !== null) return overview;
    const [, , what, member, why] = url.pathname.split('/').map((part) => decodeURIComponent(part));
    if (what === 'status') return statusQuery(url.search)({ ...status, consistency, servedBy: nodeId });
    if (what === 'events')
      return eventPage(cluster, view.members, whole(url, 'since', 0), whole(url, 'limit', LIMIT_DEFAULT, LIMIT_MAX));
    if (member === undefined) return membersAnswer(status, memberQuery(url.pathname + url.search));
    const known = status.membership[member];
    if (known === undefined) throw unknownMember(member);
    return why === undefined ? known : this.why(member);
  }

  /** There is less evidence than coordinators have: beats, silence and what was ordered. */
  private why(nodeId: string): Why {
    const { view } = this.options;
    const record = view.members.member(nodeId)?.record;
    if (record === undefined) throw unknownMember(nodeId);
    return {
      ...recordFactsOf(record),
      now: null,
      withheld: view.withheld(nodeId),
      doubt: view.backend().fault,
      canary: null,
      doubled: view.duplicateId(nodeId),
      ...accountOf(view.members, record, Date.now()),
      lastVerdict: null,
    };
  }
}

function consistencyOf(url: URL, hasBackend: boolean): Consistency {
  const text = url.searchParams.get('consistency') ?? '';
  // Reasons and history are not in the view, so read them fresh by default. While the backend is down, a stale answer
  // is better than none.
  return CONSISTENCIES.find((known) => known === text) ?? (hasBackend ? 'leader' : 'stale');
}

function whole(url: URL, name: string, unset: number, max = Number.MAX_SAFE_INTEGER): number {
  const text = url.searchParams.get(name) ?? '';
  const value = text === '' ? unset : Number(text);
  if (Number.isInteger(value) && value >= 0 && value <= max) return value;
  throw new AppError('QUERY_INVALID', `${name} is '${text.slice(0, 40)}': give a whole number from 0 to ${max}`, {
    statusCode: 400,
  });
}
