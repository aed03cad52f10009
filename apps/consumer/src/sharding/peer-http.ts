/** Fetches JSON from other consumers and from coordinators, with the TLS settings of this service. */
import { passFor } from '@muster/config';
import { bearer, type ClientTls, exchange } from '@muster/net';

export type QueryParameters = Readonly<Record<string, string | readonly string[]>>;

export interface PeerRequest {
  readonly signal: AbortSignal;
  readonly query?: QueryParameters;
  /** Sent only to coordinators. Other consumers get a pass instead. */
  readonly token?: string | undefined;
}

/** Above the largest page of records. */
const ANSWER_BYTES_MAX = 256 * 1024 * 1024;

export class PeerHttp {
  constructor(
    private readonly tls: ClientTls,
    private readonly ownToken: () => string | undefined = () => undefined,
  ) {}

  /** Rejects with the server's message unless the status is 200. */
  async get(
    base: string,
    path: string,
    { signal, query = {}, token = this.passAt(base) }: PeerRequest,
  ): Promise<unknown> {
    const url = new URL(base.replace(/\/+$/, '') + path);
    for (const [name, given] of Object.entries(query))
      for (const value of [given].flat()) url.searchParams.append(name, value);
    const options = { signal, headers: bearer(token), tls: this.tls.connect(), bytesMax: ANSWER_BYTES_MAX };
    const { status, text } = await exchange(url, { ...options, keepAlive: true }).catch((error: unknown) => {
      throw signal.aborted ? new Error('no answer in time') : error;
    });
    const body: unknown = JSON.parse(text);
    if (status === 200) return body;
    throw new Error((body as { message?: string } | null)?.message ?? `answered ${status}`);
  }

  private passAt(url: string): string | undefined {
    const token = this.ownToken();
    return token === undefined ? undefined : passFor(token, 'viewer', url);
  }
}
