/** Reads the problems of a cluster. */
import type { ClusterProblems, ProblemHistory } from '@muster/contracts';
import { CliError, EXIT } from '../exit-codes.js';
import { askFirst } from './cluster-client.js';
import { getJson, type Token } from './http-json.js';

/** A gateway tries every coordinator before it answers from its view. */
const ANSWER_MS_MAX = 15_000;

export async function readProblems(
  urls: readonly string[],
  token: Token,
  timeoutMs = ANSWER_MS_MAX,
): Promise<ClusterProblems> {
  const answer = await askFirst(urls, (url, given) => getJson(`${url}/cluster/problems`, timeoutMs, { token: given }), {
    token,
  });
  const { problems, closed, mutes } = (answer ?? {}) as Partial<ClusterProblems>;
  if ([problems, closed, mutes].every((list) => Array.isArray(list))) return answer as ClusterProblems;
  throw new CliError(EXIT.failed, 'the response is not a list of problems: check --url');
}

export async function readProblemHistory(
  urls: readonly string[],
  token: Token,
  query: Record<string, string>,
): Promise<ProblemHistory> {
  const path = `/cluster/problems/history?${new URLSearchParams(query).toString()}`;
  const answer = await askFirst(urls, (url, given) => getJson(url + path, ANSWER_MS_MAX, { token: given }), { token });
  const { problems, noisiest } = (answer ?? {}) as Partial<ProblemHistory>;
  if (Array.isArray(problems) && Array.isArray(noisiest)) return answer as ProblemHistory;
  throw new CliError(EXIT.failed, 'the response is not a history of problems: check --url');
}
