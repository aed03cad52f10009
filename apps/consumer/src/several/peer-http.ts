/** Fetches JSON from other consumers and from coordinators, with the TLS settings of this service. */
import type { IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import type { ClientTls } from '@muster/agent';
import { passFor } from '@muster/config';

export type QueryParameters = Readonly<Record<string, string | readonly string[]>>;

export interface PeerRequest {
  readonly signal: AbortSignal;
  readonly query?: QueryParameters;
  /** For a coordinator. Other consumers get a pass instead. */
  readonly token?: string | undefined;
}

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
    const options = { signal, headers: token === undefined ? {} : { authorization: `Bearer ${token}` } };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const request =
        url.protocol === 'https:'
          ? process.getBuiltinModule('node:https').get(url, { ...options, ...this.tls.connect() }, resolve)
          : process.getBuiltinModule('node:http').get(url, options, resolve);
      request.on('error', (error) => reject(signal.aborted ? new Error('no answer in time') : error));
    });
    const body = await json(response);
    if (response.statusCode === 200) return body;
    throw new Error((body as { message?: string } | null)?.message ?? `answered ${response.statusCode}`);
  }

  private passAt(url: string): string | undefined {
    const token = this.ownToken();
    return token === undefined ? undefined : passFor(token, 'viewer', url);
  }
}
