/** Asks the other coordinators what they see. */
import type { Opinion } from '@muster/checks';
import type { ProblemQuery } from '@muster/cluster-api';
import {
  clusterProblemsSchema,
  type Performance,
  performanceSchema,
  type Problem,
  problemSchema,
  type RaftPeer,
  type Why,
  whySchema,
} from '@muster/contracts';
import { bearer, type ClientTls, exchange, type HttpAnswer } from '@muster/net';
import { upgradeWhy } from '@muster/upgrade';
import type { z } from 'zod';

const ANSWER_MS_MAX = 1000;
const ANSWER_BYTES_MAX = 256 * 1024;
const PROBLEMS_BYTES_MAX = 8 * 1024 * 1024;

export interface PeerViewsOptions {
  /** The other coordinators that may be running. */
  readonly peers: () => readonly Pick<RaftPeer, 'nodeId' | 'httpUrl'>[];
  readonly token: () => string | undefined;
  readonly tls: ClientTls;
}

export interface PeerAnswers<T> {
  readonly answers: readonly T[];
  /** False if a coordinator has said neither yes nor no. */
  readonly isComplete: boolean;
}

export class PeerViews {
  constructor(private readonly options: PeerViewsOptions) {}

  /** False if any other coordinator has an open lane from the member, or does not answer. */
  async haveLost(nodeId: string): Promise<boolean> {
    return (await this.ask(nodeId)).every(({ why }) => why !== null && why.now?.lane !== 'open');
  }

  /** The other coordinators' results for a checked member. Null if there are peers and none answers. */
  async opinionsOn(nodeId: string): Promise<Opinion[] | null> {
    const answers = await this.ask(nodeId);
    const opinions = answers.flatMap(({ coordinatorId, why }) =>
      why === null ? [] : [{ coordinatorId, checks: why.checks ?? [] }],
    );
    return answers.length > 0 && opinions.length === 0 ? null : opinions;
  }

  /** The open problems as that coordinator sees them. None if it has left or failed. */
  async problemsAt({ nodeId, httpUrl }: Pick<RaftPeer, 'nodeId' | 'httpUrl'>): Promise<readonly Problem[]> {
    if (!this.options.peers().some((peer) => peer.nodeId === nodeId)) return [];
    return clusterProblemsSchema.parse(await this.read(`${httpUrl}/cluster/problems`, PROBLEMS_BYTES_MAX)).problems;
  }

  recordsOf(problem: ProblemQuery): Promise<PeerAnswers<Problem>> {
    return this.askAbout(problem, '/cluster/problems/record', problemSchema);
  }

  chartsOf(problem: ProblemQuery): Promise<PeerAnswers<Performance>> {
    return this.askAbout(problem, '/cluster/performance', performanceSchema);
  }

  private async askAbout<T>(
    { key, openedAtUnixMs }: ProblemQuery,
    path: string,
    schema: z.ZodType<T>,
  ): Promise<PeerAnswers<T>> {
    const query = { key, ...(openedAtUnixMs !== undefined && { opened: String(openedAtUnixMs) }) };
    const results = await Promise.allSettled(
      this.options.peers().map(async ({ httpUrl }) => {
        const { status, text } = await this.get(httpUrl + path, PROBLEMS_BYTES_MAX, query);
        return status === 404 ? [] : [schema.parse(JSON.parse(text))];
      }),
    );
    return {
      answers: results.flatMap((result) => (result.status === 'fulfilled' ? result.value : [])),
      isComplete: results.every(({ status }) => status === 'fulfilled'),
    };
  }

  private ask(nodeId: string): Promise<{ readonly coordinatorId: string; readonly why: Why | null }[]> {
    return Promise.all(
      this.options.peers().map(async (peer) => ({
        coordinatorId: peer.nodeId,
        why: await this.whyAt(peer.httpUrl, nodeId).catch(() => null),
      })),
    );
  }

  private async whyAt(url: string, nodeId: string): Promise<Why> {
    return upgradeWhy(
      whySchema.parse(await this.read(`${url}/cluster/members/${encodeURIComponent(nodeId)}/why`, ANSWER_BYTES_MAX)),
    );
  }

  private async read(url: string, bytesMax: number): Promise<unknown> {
    return JSON.parse((await this.get(url, bytesMax)).text);
  }

  private get(url: string, bytesMax: number, query: Record<string, string> = {}): Promise<HttpAnswer> {
    return exchange(`${url}?${new URLSearchParams({ ...query, consistency: 'stale' }).toString()}`, {
      headers: bearer(this.options.token()),
      tls: this.options.tls.connect(),
      timeoutMs: ANSWER_MS_MAX,
      bytesMax,
    });
  }
}
