/** Notices the TCP servers of the process. The channel `net.server.listen` is missing in early releases of Node 20. */
import { type AddressInfo, Server } from 'node:net';
import { before, fieldsOf, type Undo } from '../hooks/guards.js';
import type { Endpoint } from './endpoints.js';

/** Servers that have tried to listen, and do not yet. */
const waiting = new WeakSet<Server>();

/** `onAttempt` is called before a server listens, which may fail. */
export const observeServers = (onAttempt: () => void, onListening: (endpoint: Endpoint) => void): Undo =>
  before(Server.prototype, 'listen', (server: Server, [first]) => {
    const isPipe = typeof first === 'string' ? Number.isNaN(Number(first)) : Boolean(fieldsOf(first).path);
    if (isPipe) return;
    onAttempt();
    if (waiting.has(server)) return;
    waiting.add(server);
    // A listener would count towards Node's warning about a leak.
    const undo = before(server, 'emit', (_, [event]) => {
      if (event !== 'listening' || !waiting.delete(server)) return;
      undo();
      const at = server.address();
      if (at !== null && typeof at !== 'string') onListening(endpointOf(server, at));
    });
  });

/** Counts the servers that were made and have not tried to listen. NestJS makes its server before any consumer. */
export function observeUnopenedServers(onChange: (by: 1 | -1) => void): Undo[] {
  const [seen, unopened] = [new WeakSet<Server>(), new WeakSet<Server>()];
  return [
    // The constructors of Node's servers add this listener.
    before(Server.prototype, 'on', (server: Server, [event]) => {
      if (event !== 'connection' || seen.has(server)) return;
      seen.add(server);
      unopened.add(server);
      onChange(1);
    }),
    before(Server.prototype, 'listen', (server: Server) => {
      seen.add(server);
      if (unopened.delete(server)) onChange(-1);
    }),
  ];
}

const endpointOf = (server: Server, { address, port }: AddressInfo): Endpoint => ({
  scheme: schemeOf(server),
  address,
  port,
  get isOpen() {
    return fieldsOf(server.address()).port === port;
  },
});

/** Only servers that speak HTTP/1 have `headersTimeout`. Asking for their classes would load TLS and HTTP/2. */
function schemeOf(server: Server): Endpoint['scheme'] {
  if (!('headersTimeout' in server)) return 'tcp';
  return 'setSecureContext' in server ? 'https' : 'http';
}
