/**
 * The parts of undici that the gateway uses. Its index also loads fetch, WebSocket, caches and mocks, which slow the
 * start and take memory. These paths are not public, so check them when the pinned version changes.
 */
import request from 'undici/lib/api/api-request.js';
import BareAgent from 'undici/lib/dispatcher/agent.js';

export { default as buildConnector } from 'undici/lib/core/connect.js';
export { default as Client } from 'undici/lib/dispatcher/client.js';
export { default as Pool } from 'undici/lib/dispatcher/pool.js';

export class Agent extends BareAgent {
  readonly request: typeof request = request;
}
