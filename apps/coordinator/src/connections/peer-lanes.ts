/** Asks the other coordinators whether a member still has a lane to them. */
import { whySchema } from '@muster/contracts';
import { bearer, type ClientTls, exchange } from '@muster/net';

const ANSWER_MS_MAX = 1000;
const ANSWER_BYTES_MAX = 256 * 1024;

/** False if any of them has an open lane from it, or does not say. */
export async function haveLost(
  urls: readonly string[],
  nodeId: string,
  { token, tls }: { readonly token: string | undefined; readonly tls: ClientTls },
): Promise<boolean> {
  const answers = await Promise.allSettled(
    urls.map(async (url) => {
      const { text } = await exchange(`${url}/cluster/members/${encodeURIComponent(nodeId)}/why?consistency=stale`, {
        headers: bearer(token),
        tls: tls.connect(),
        timeoutMs: ANSWER_MS_MAX,
        bytesMax: ANSWER_BYTES_MAX,
      });
      return whySchema.parse(JSON.parse(text)).now?.lane !== 'open';
    }),
  );
  return answers.every((answer) => answer.status === 'fulfilled' && answer.value);
}
