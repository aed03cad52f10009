/** Notices the TCP servers of the process. The channel `net.server.listen` is missing in early releases of Node 20. */
import { Server } from 'node:net';
import { before, fieldsOf, safely, type Undo } from '../hooks/guards.js';
import type { Endpoint } from './endpoints.js';

/** `onAttempt` is called before a server listens, which may fail. */
export const observeServers = (onAttempt: () => void, onListening: (endpoint: Endpoint) => void): Undo =>
  before(Server.prototype, 'listen', (server: Server, [first]) => {
    const isPipe = typeof first === 'string' ? Number.isNaN(Number(first)) : Boolean(fieldsOf(first).path);
    if (isPipe) return;
    onAttempt();
    server.once('listening', () =>
      safely(() => {
        const at = server.address();
        if (at === null || typeof at === 'string') return;
        const endpoint = { scheme: schemeOf(server), address: at.address, port: at.port, isOpen: true };
        server.once('close', () => (endpoint.isOpen = false));
        onListening(endpoint);
      }),
    );
  });

/** Only servers that speak HTTP/1 have `headersTimeout`. Asking for their classes would load TLS and HTTP/2. */
function schemeOf(server: Server): Endpoint['scheme'] {
  if (!('headersTimeout' in server)) return 'tcp';
  return 'setSecureContext' in server ? 'https' : 'http';
}
