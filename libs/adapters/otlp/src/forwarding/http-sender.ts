/** Sends exports to a backend by OTLP over HTTP. */
import { type ClientTls, Connections, exchange, proxyOf } from '@muster/net';
import type { OtlpExport } from '../otlp-export.js';
import { countRejected } from './partial-success.js';
import { passedHeaders } from './passed-headers.js';
import { ANSWER_MS_MAX, type Attempt, type Sender } from './sender.js';

/** OTLP allows a client to repeat an export only after these statuses. */
const REPEATABLE = new Set([429, 502, 503, 504]);
const ANSWER_BYTES_MAX = 4 * 1024 * 1024;
const IDLE_MS_MAX = 30_000;
const IDLE_CONNECTIONS_MAX = 4;

export class HttpSender implements Sender {
  private readonly connections = new Connections(IDLE_MS_MAX, IDLE_CONNECTIONS_MAX);

  /** `env` names the proxy, which the program's own exporter would have taken too. */
  constructor(
    private readonly url: URL,
    private readonly tls: ClientTls,
    private readonly env: Readonly<Record<string, string | undefined>>,
  ) {}

  async send({ headers, body }: OtlpExport): Promise<Attempt> {
    const answer = await exchange(this.url, {
      method: 'POST',
      headers: passedHeaders(headers),
      body,
      tls: this.url.protocol === 'https:' ? this.tls.connectOrThrow() : undefined,
      proxy: proxyOf(this.url, this.env),
      keepAlive: this.connections,
      holdsProcess: false,
      timeoutMs: ANSWER_MS_MAX,
      bytesMax: ANSWER_BYTES_MAX,
      encoding: 'latin1',
    });
    if (answer.status >= 200 && answer.status < 300)
      return { outcome: 'taken', rejectedCount: countRejected(Buffer.from(answer.text, 'latin1')) };
    const reason = `HTTP status ${answer.status}`;
    return REPEATABLE.has(answer.status)
      ? { outcome: 'repeat', reason, afterMs: delayMsOf(answer.headers['retry-after']) }
      : { outcome: 'refused', reason };
  }

  close(): void {
    this.connections.agentFor(this.url.protocol).destroy();
  }
}

/** `Retry-After` holds either seconds or a date. */
function delayMsOf(retryAfter: string | undefined): number | undefined {
  if (retryAfter === undefined) return undefined;
  const delayMs = /^\d+$/.test(retryAfter) ? Number(retryAfter) * 1000 : Date.parse(retryAfter) - Date.now();
  return Number.isNaN(delayMs) ? undefined : delayMs;
}
