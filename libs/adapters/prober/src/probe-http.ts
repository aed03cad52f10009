/** Probes a member with `GET /health/live`, which tests its main loop regardless of other threads. */
import type { IncomingMessage } from 'node:http';
import type { LookupFunction } from 'node:net';
import { jsonIn } from '@muster/base';
import type { ProbeTarget } from '@muster/contracts';
import { requestOf } from '@muster/net';
import { found, foundByFault, type ProbeAttempt, type ProbeFinding, twice } from './probe-finding.js';

/** Largest answer that is read. Bytes. */
const ANSWER_BYTES_MAX = 16_384;

export const probeHttp: ProbeAttempt = (target, signal, lookup) => {
  const url = urlOf(target.httpUrl);
  if (url === null) return Promise.resolve(found('silent'));
  return twice(() => askLiveness(url, { target, signal, lookup }), signal);
};

/** Liveness is no secret, and the answer identifies the process. A certificate's validity says nothing about it. */
export const ANY_CERTIFICATE = { rejectUnauthorized: false };

type Identity = Pick<ProbeTarget, 'nodeId' | 'incarnation'>;

interface Attempt {
  readonly signal: AbortSignal;
  readonly lookup: LookupFunction;
}

/** Null if the connection was accepted and broke before any answer. */
export function askLiveness(
  url: URL,
  { target, signal, lookup }: Attempt & { readonly target: Identity },
): Promise<ProbeFinding | null> {
  return new Promise((resolve) => {
    let isConnected = false;
    let hasAnswered = false;
    const request = requestOf(url.protocol)(url, { ...ANY_CERTIFICATE, agent: false, lookup }, (response) => {
      hasAnswered = true;
      bodyOf(response).then(
        (body) => end(identified(body, target)),
        () => end(found('silent')),
      );
    });
    const end = (finding: ProbeFinding | null): void => {
      signal.removeEventListener('abort', onLimit);
      request.destroy();
      resolve(finding);
    };
    const onLimit = (): void => end(found(isConnected && !hasAnswered ? 'accepted' : 'silent'));
    signal.addEventListener('abort', onLimit);
    request.on('socket', (socket) => socket.on('connect', () => (isConnected = true)));
    request.on('error', (error: NodeJS.ErrnoException) =>
      end(hasAnswered ? found('silent') : foundByFault(error, isConnected)),
    );
    request.end();
  });
}

export async function bodyOf(response: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > ANSWER_BYTES_MAX) throw new Error(`more than ${ANSWER_BYTES_MAX} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString('utf8');
}

/** An answer without a node id proves nothing: another program may have taken the port. */
function identified(body: string, target: Identity): ProbeFinding {
  const live = jsonIn(body);
  if (typeof live !== 'object' || live === null || !('nodeId' in live) || typeof live.nodeId !== 'string')
    return found('silent');
  const isSame = live.nodeId === target.nodeId && (!('incarnation' in live) || live.incarnation === target.incarnation);
  return found(isSame ? 'answered' : 'refused');
}

function urlOf(httpUrl: string | null): URL | null {
  try {
    return new URL('/health/live', httpUrl ?? '');
  } catch {
    return null;
  }
}
