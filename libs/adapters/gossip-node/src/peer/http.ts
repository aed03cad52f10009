/** The HTTP endpoints of a peer. */
import { createServer, type Server } from 'node:http';
import type { PeerStatus } from './status.js';

const IDLE_MS_MAX = 10_000;

export function peerHttp(status: () => PeerStatus): Server {
  const server = createServer((request, response) => {
    const path = request.url?.split('?')[0] ?? '';
    const { code, body } = answerTo(request.method ?? '', path, status);
    const headers = { 'content-type': 'application/json', 'cache-control': 'no-store' };
    response.writeHead(code, code === 405 ? { ...headers, allow: 'GET, HEAD' } : headers);
    response.end(`${JSON.stringify(body, null, 2)}\n`);
  });
  server.timeout = IDLE_MS_MAX;
  return server;
}

function answerTo(
  method: string,
  path: string,
  status: () => PeerStatus,
): { readonly code: number; readonly body: object } {
  if (method !== 'GET' && method !== 'HEAD')
    return refusal(405, 'METHOD_NOT_ALLOWED', `a peer answers GET and HEAD, not ${method}`);
  if (path === '/status' || path === '/') return { code: 200, body: status() };
  if (path !== '/heartbeat') return refusal(404, 'NOT_FOUND', `a peer answers /heartbeat and /status, not ${path}`);
  const { nodeId, pid, uptimeMs } = status();
  return { code: 200, body: { nodeId, status: 'up', pid, uptimeMs } };
}

const refusal = (
  statusCode: number,
  code: string,
  message: string,
): { readonly code: number; readonly body: object } => ({
  code: statusCode,
  body: { statusCode, code, message },
});
