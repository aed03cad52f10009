/** Reads the problems of a cluster. */
import type { ClusterProblems, Problem, ProblemHistory } from '@muster/contracts';
import { CliError, EXIT } from '../exit-codes.js';
import { askFirst } from './cluster-client.js';
import { getJson, type JsonAnswer, type Token } from './http-json.js';

/** A gateway tries every coordinator before it answers from its view. */
const ANSWER_MS_MAX = 15_000;
/** No problem can have that key, none is kept, or the cluster has no coordinators to keep one. */
const NO_RECORD = [400, 404, 409];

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

/** Reads a problem that the list no longer holds. Undefined if none is kept. */
export async function readProblemRecord(
  urls: readonly string[],
  token: Token,
  query: Record<string, string>,
): Promise<Problem | undefined> {
  const path = `/cluster/problems/record?${new URLSearchParams(query).toString()}`;
  const ask = async (url: string, given: Token): Promise<JsonAnswer> => {
    const answer = await getJson(url + path, ANSWER_MS_MAX, { token: given });
    return NO_RECORD.includes(answer.status) ? { status: 200, body: null } : answer;
  };
  const record = (await askFirst(urls, ask, { token })) as Partial<Problem> | null;
  return record?.openedAtUnixMs === undefined ? undefined : (record as Problem);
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
