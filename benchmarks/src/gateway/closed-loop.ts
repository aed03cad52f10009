/**
 * Closed-loop load: each connection sends its next GET after the previous response. Uses raw sockets, because a client
 * that needs more CPU than the server would be the bottleneck.
 */
import { connect } from 'node:net';

export interface Rounds {
  /** Number of successful responses. */
  readonly answered: number;
  readonly failed: number;
  readonly seconds: number;
}

/** Limits a turn, so that the other proxies get theirs on a busy machine. */
const TURN_MS_MAX = 5000;
/** Every server here sends Content-Length, so the headers say where a response ends. */
const HEAD_END = '\r\n\r\n';

export async function closedLoop(url: string, connections: number, requests: number): Promise<Rounds> {
  const { hostname, port, pathname, search } = new URL(url);
  const question = Buffer.from(
    `GET ${pathname}${search} HTTP/1.1\r\nHost: ${hostname}:${port}\r\nUser-Agent: muster-bench\r\n` +
      'Accept: application/json\r\nAccept-Encoding: gzip, br\r\nAccept-Language: en\r\n\r\n',
  );
  const startedMs = performance.now();
  let [sent, answered, failed] = [0, 0, 0];
  const talk = (): Promise<void> =>
    new Promise((resolve, reject) => {
      const ask = (): void => {
        sent += 1;
        if (sent <= requests && performance.now() - startedMs < TURN_MS_MAX) socket.write(question);
        else socket.destroy();
      };
      const socket = connect(Number(port), hostname, ask);
      let rest = '';
      socket.setNoDelay(true).setEncoding('latin1');
      socket.on('error', reject).on('close', () => resolve());
      socket.on('data', (chunk: string) => {
        rest += chunk;
        const end = endOfAnswer(rest);
        if (end === null || rest.length < end) return;
        if (rest.startsWith('HTTP/1.1 200')) answered += 1;
        else failed += 1;
        rest = rest.slice(end);
        ask();
      });
    });
  await Promise.all(Array.from({ length: connections }, talk));
  return { answered, failed, seconds: (performance.now() - startedMs) / 1000 };
}

/** Length of the first response in characters; null while its headers are incomplete. */
export function endOfAnswer(text: string): number | null {
  const head = text.indexOf(HEAD_END);
  if (head === -1) return null;
  const length = /\r\ncontent-length: *(\d+)/i.exec(text.slice(0, head))?.[1];
  if (length === undefined) throw new Error(`an answer without a length: ${text.slice(0, head)}`);
  return head + HEAD_END.length + Number(length);
}
