/** Asks an HTTP address which members answer there. Reports the answer and decides nothing. */
import type { Socket } from 'node:net';
import { jsonIn } from '@muster/base';
import { type Answerer, IDENTITY_HEADER, IDENTITY_PATH, identityAnswerSchema } from '@muster/contracts';
import { requestOf } from '@muster/net';
import { ANY_CERTIFICATE, bodyOf } from './probe-http.js';
import type { Reach } from './reach.js';

/**
 * Resolves with the members that the server names, which is none for a server without an agent or a proxy. Resolves with
 * null if nothing answers in time, or `reach` forbids the address. Never rejects.
 */
export function askIdentity(httpUrl: string, timeLimitMs: number, reach: Reach): Promise<Answerer[] | null> {
  if (!reach.allows(httpUrl) || !URL.canParse(httpUrl)) return Promise.resolve(null);
  const url = new URL(IDENTITY_PATH, httpUrl);
  return new Promise((resolve) => {
    let isConnected = false;
    const options = { ...ANY_CERTIFICATE, agent: false, lookup: reach.lookupFor(httpUrl) };
    const request = requestOf(url.protocol)(url, options, (response) => {
      bodyOf(response).then(
        (body) => end(identityAnswerSchema.safeParse(jsonIn(body)).data?.members ?? []),
        () => end([]),
      );
    });
    const limit = setTimeout(() => end(null), timeLimitMs).unref();
    const end = (answerers: Answerer[] | null): void => {
      clearTimeout(limit);
      resolve(answerers);
      request.destroy();
    };
    request.once('socket', (socket: Socket) =>
      socket.once('connect', () => {
        isConnected = true;
        request.setHeader(IDENTITY_HEADER, String(socket.localPort)).end();
      }),
    );
    // A server that hangs up, as one that wants a client certificate does, has answered, so that it is not asked again.
    request.on('error', () => end(isConnected ? [] : null));
  });
}
