/** Counts the answers of an HTTP server, whichever framework, guard or middleware gave them. 5xx is a failure. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Operations } from './operations.js';

/** A server of `node:http`, `node:https` or `node:http2`. */
export interface RequestSource {
  prependListener(event: 'request', listener: (request: IncomingMessage, response: ServerResponse) => void): unknown;
}

const PROBE_PATH = /^[^?]*\/(?:health(?:z|-?check)?|livez|readyz|liveness|readiness|metrics)(?:\/\w+)?\/?(?:\?|$)/;
const PROBE_AGENT = /^(?:kube-probe|ELB-HealthChecker|GoogleHC|Consul Health Check|Prometheus)/;
const counted = new WeakMap<Operations, WeakSet<RequestSource>>();

export function countRequests(server: RequestSource, operations: Operations): void {
  const servers = counted.get(operations) ?? new WeakSet();
  if (servers.has(server)) return;
  counted.set(operations, servers.add(server));
  function onClose(this: ServerResponse): void {
    // A caller who left before the answer says nothing about this member.
    if (this.headersSent) operations.observe(this.statusCode < 500 || this.statusCode > 599, this.statusCode);
  }
  // Comes first, because routers rewrite the URL.
  server.prependListener('request', (request: IncomingMessage, response: ServerResponse) => {
    if (!isProbe(request)) response.on('close', onClose);
  });
}

const isProbe = ({ method, url = '', headers }: IncomingMessage): boolean =>
  (method === 'GET' || method === 'HEAD') && (PROBE_PATH.test(url) || PROBE_AGENT.test(headers['user-agent'] ?? ''));
