/**
 * Answers queries that go beyond the view when members are in a shared backend. Reads the backend first, unless a stale
 * answer will do.
 */
import type { BackendView } from '@muster/backend-membership';
import { consistencyOf, onwardPage, onwardQuery, memberQuery, statusQuery, unknownMember } from '@muster/cluster-api';
import { type Consistency, READ_HEADERS, type Why } from '@muster/contracts';
import { accountOf, recordFactsOf } from '@muster/membership';
import { AppError } from '@muster/service-host';
import { TERM } from '@muster/sightings';
import type { ActionRequest, ConsistentAnswer, ConsistentReads } from '../view/consistent-reads.js';
import { membersAnswer } from '../view/members-answer.js';
import { overviewWithoutCoordinators } from '../view/overview-answers.js';
import { withBackend } from './backend-error.js';
import { carryOut } from './backend-actions.js';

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
    // Reasons and history are not in the view, so read them fresh by default. While the backend is down, a stale answer
    // is better than none.
    const consistency = consistencyOf({ url: path }, view.fault === '' ? 'leader' : 'stale');
    if (consistency !== 'stale')
      await withBackend('the shared backend does not say what is agreed now', () => view.newest());
    const headers = {
      [READ_HEADERS.index]: String(view.members.index),
      [READ_HEADERS.term]: String(TERM),
      [READ_HEADERS.ageMs]: String(Math.round(Math.min(view.ageMs(), Number.MAX_SAFE_INTEGER))),
      [READ_HEADERS.servedBy]: nodeId,
    };
    return { statusCode: 200, headers, body: await this.answer(url, consistency) };
  }

  async perform(path: string, { body }: ActionRequest): Promise<ConsistentAnswer> {
    if (!path.startsWith('/cluster/members/'))
      throw new AppError(
        'CONFLICT',
        'stored problems, mutes and notifications need coordinators, and this cluster has none',
        {
          statusCode: 409,
        },
      );
    return { statusCode: 200, headers: {}, body: await carryOut(this.options.view, path, body) };
  }

  async close(): Promise<void> {
    this.options.close();
  }

  private async answer(url: URL, consistency: Consistency): Promise<object> {
    const { view, cluster, nodeId } = this.options;
    const status = view.status();
    if (status === null)
      throw new AppError('VIEW_UNKNOWN', `this gateway knows nothing of the cluster yet: ${view.readiness().detail}`, {
        statusCode: 503,
      });
    if (url.pathname === '/cluster/problems')
      return (await import('../view/own-problems.js')).problemsFrom(status, null);
    const source = { name: cluster, founding: null };
    const overview = overviewWithoutCoordinators(url.pathname + url.search, status, () =>
      onwardPage(source, view.members, { since: view.members.forgottenIndex, limit: Number.MAX_SAFE_INTEGER }),
    );
    if (overview !== null) return overview;
    const [, , what, member, why] = url.pathname.split('/').map((part) => decodeURIComponent(part));
    if (what === 'status') return statusQuery(url.search)({ ...status, consistency, servedBy: nodeId });
    if (what === 'events') return onwardPage(source, view.members, onwardQuery({ url: url.search }));
    if (member === undefined) return membersAnswer(status, memberQuery(url.pathname + url.search));
    const known = status.membership[member];
    if (known === undefined) throw unknownMember(member);
    return why === undefined ? known : this.why(member);
  }

  /** Gateways have less evidence than coordinators: only heartbeats, silence and operator actions. */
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
