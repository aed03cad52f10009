/**
 * Runs one check of a program that knows nothing of Muster: by HTTP, TCP or gRPC health. Each run has a connection of
 * its own, follows no redirect, and reports no body.
 */
import { connect, type LookupFunction, type Socket } from 'node:net';
import type { CheckOutcome } from '@muster/contracts';
import { connectionFault, memberLookup, requestOf } from '@muster/net';
import type { CheckTarget, Run } from './check-run.js';
import { isRefusal } from './probe-finding.js';
import type { Reach } from './reach.js';

/** How long the body of an answer is read and dropped, and how much of it. */
const BODY_MS_MAX = 100;
const BODY_BYTES_MAX = 65_536;
const HTTP_PORT = 80;

/** Never rejects. Without `reach`, every address is allowed. */
export function runCheck(target: CheckTarget, reach?: Reach): Promise<CheckOutcome> {
  const url = new URL(target.url);
  if (reach?.allows(url.href) === false)
    return Promise.resolve({ result: 'silent', detail: `${url.hostname} must not be checked from here` });
  return new Promise((resolve) => {
    let [connection, isConnected, isOver] = [null as Socket | null, false, false];
    const end = (outcome: CheckOutcome): void => {
      isOver = true;
      clearTimeout(limit);
      connection?.destroy();
      resolve(outcome);
    };
    const giveUp = (): void =>
      end(
        isConnected
          ? { result: 'stalled', detail: `${url.host} gives no answer within ${target.timeoutMs} ms` }
          : { result: 'silent', detail: `no connection to ${url.host} within ${target.timeoutMs} ms` },
      );
    // An answer that arrived while our own loop was busy is read first.
    const startLimit = (): NodeJS.Timeout => setTimeout(() => setImmediate(giveUp), target.timeoutMs);
    let limit = startLimit();
    // The lookup has a time limit of its own, and takes none of the member's time.
    const lookup: LookupFunction = (host, options, done) => {
      clearTimeout(limit);
      (reach?.lookupFor(url.href) ?? memberLookup)(host, options, (...found) => {
        if (!isOver) limit = startLimit();
        done(...found);
      });
    };
    const use = (socket: Socket): void => {
      connection = socket.once('connect', () => (isConnected = true));
      if (isOver) socket.destroy();
    };
    const fail: Run['fail'] = (error) => {
      if (isRefusal(error)) return end({ result: 'refused', detail: `${url.host} refuses the connection` });
      end({ result: isConnected ? 'failing' : 'silent', detail: connectionFault(error) });
    };
    begin({ url, target, lookup, use, end, fail }).catch(fail);
  });
}

async function begin(run: Run): Promise<void> {
  const { protocol } = run.url;
  if (protocol.startsWith('http')) return byHttp(run);
  const host = hostOf(run.url);
  const socket = connect({ host, port: Number(run.url.port), lookup: run.lookup }).on('error', run.fail);
  run.use(socket);
  if (protocol === 'tcp:') return void socket.once('connect', () => run.end({ result: 'passing', detail: '' }));
  const { byGrpc } = await import('./grpc-health.js');
  if (!socket.destroyed) byGrpc(run, socket, host);
}

const hostOf = ({ hostname }: URL): string => hostname.replace(/^\[|\]$/g, '');

/** 2xx passes, and 429 is a warning. */
function byHttp({ url, target, lookup, use, end, fail }: Run): void {
  const { method = 'GET', verifyTls = true } = target;
  const headers = { 'user-agent': 'muster-check', accept: '*/*', ...target.headers };
  // With `agent: false`, Node builds an agent for each request, which is a large part of the cost of a plain check.
  const createConnection = (): Socket => connect({ host: hostOf(url), port: Number(url.port || HTTP_PORT), lookup });
  const way =
    url.protocol === 'http:'
      ? { createConnection, defaultPort: HTTP_PORT }
      : { lookup, agent: false, rejectUnauthorized: verifyTls };
  requestOf(url.protocol)(url, { method, headers, ...way })
    .once('socket', use)
    .on('error', fail)
    .once('response', (response) => {
      const status = response.statusCode ?? 0;
      const isRedirect = status >= 300 && status < 400;
      const result = status >= 200 && status < 300 ? 'passing' : status === 429 ? 'warning' : 'failing';
      const detail = `it answers ${status}${isRedirect ? ', and a check follows no redirect' : ''}`;
      // Closing while the server still writes would fill its log with errors.
      const done = (): void => end({ result, detail });
      const limit = setTimeout(done, Math.min(BODY_MS_MAX, target.timeoutMs / 10));
      let bytes = 0;
      response.on('data', (piece: Buffer) => (bytes += piece.length) > BODY_BYTES_MAX && done()).on('error', done);
      response.once('close', () => (clearTimeout(limit), done()));
    })
    .end();
}
