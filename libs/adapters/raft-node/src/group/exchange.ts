/** One HTTP or HTTPS request to a coordinator, with a buffered answer. */
import { type IncomingHttpHeaders, type IncomingMessage, request as requestPlain } from 'node:http';
import { request as requestTls } from 'node:https';

export interface Question {
  readonly url: string;
  readonly method?: 'GET' | 'POST';
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly signal: AbortSignal;
}

export interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

/** How coordinators at `https://` are reached. */
export interface HttpsAccess {
  /** Trusted CAs and client certificate, as options for `node:https`. Called for each connection. */
  readonly connect: () => object;
  /** Explains a TLS error; null for other errors. */
  readonly fault: (error: unknown) => string | null;
}

const ANSWER_BYTES_MAX = 64 * 1024;

/** Rejects with the reason when no answer comes. */
export async function exchange(question: Question, https?: HttpsAccess): Promise<Answer> {
  const { url, method = 'GET', headers = {}, body = '', signal } = question;
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const [open, tls] = url.startsWith('https:') ? [requestTls, https?.connect()] : [requestPlain, {}];
      const length = body === '' ? {} : { 'content-length': Buffer.byteLength(body) };
      open(url, { ...tls, method, headers: { ...headers, ...length }, agent: false, signal }, resolve)
        .on('error', reject)
        .end(body);
    });
    return { status: response.statusCode ?? 0, headers: response.headers, text: await limitedText(response) };
  } catch (error) {
    // An abort error does not name its cause; the signal does.
    const words = signal.aborted ? String((signal.reason as Error).message) : https?.fault(error);
    throw words === undefined || words === null ? error : new Error(words, { cause: error });
  }
}

/** Limits the size, because any program may be listening at the address. */
async function limitedText(response: IncomingMessage): Promise<string> {
  const pieces: Uint8Array[] = [];
  let bytes = 0;
  for await (const piece of response as AsyncIterable<Buffer>) {
    bytes += piece.byteLength;
    if (bytes > ANSWER_BYTES_MAX) throw new Error(`its answer exceeds ${ANSWER_BYTES_MAX} bytes`);
    pieces.push(piece);
  }
  return Buffer.concat(pieces).toString('utf8');
}
