/** Sends an operator action, which ends as done, as refused, or with an unknown outcome. */
import { mayHaveBeenDone } from '@muster/explain';
import { CliError, EXIT } from '../exit-codes.js';
import { askFirst } from './cluster-client.js';
import { type JsonAnswer, sendJson, type Token } from './http-json.js';

const ANSWER_MS_MAX = 10_000;

/**
 * Tries coordinators first, since a gateway might not forward operator actions. A repeated action does no harm, so the
 * next address is tried after a lost answer too. A refusal from there may be due to the first attempt having worked.
 */
export async function postAction(
  urls: readonly string[],
  path: string,
  body: object,
  options: Parameters<typeof askFirst>[2],
): Promise<unknown> {
  const attempts: { readonly url: string; statusCode: number | null; code: string }[] = [];
  async function post(url: string, token: Token): Promise<JsonAnswer> {
    const attempt: (typeof attempts)[number] = { url, statusCode: null, code: '' };
    attempts.push(attempt);
    const onStatus = (status: number): void => void (attempt.statusCode = status);
    const answer = await sendJson('POST', `${url}${path}`, ANSWER_MS_MAX, { body, token, onStatus });
    attempt.code = (answer.body as { code?: string } | null)?.code ?? '';
    return answer;
  }
  try {
    return await askFirst(urls.toReversed(), post, options);
  } catch (error) {
    const lost = attempts.find(({ statusCode, code }) => statusCode !== null && mayHaveBeenDone({ statusCode, code }));
    if (lost === undefined) throw error;
    const look = path.startsWith('/cluster/members/')
      ? '`muster status` shows'
      : '`muster problems` and `muster silences` show';
    throw new CliError(
      EXIT.failed,
      `it is not known whether that was done: ${lost.url} got the request, and did not confirm it. ${look} what is so.`,
      { cause: error },
    );
  }
}
