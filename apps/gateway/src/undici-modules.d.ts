/** Types for `undici-parts.ts`. undici's index adds methods such as `request` to dispatchers, so these lack them. */
declare module 'undici/lib/api/api-request.js' {
  const request: import('undici').Dispatcher['request'];
  export default request;
}

declare module 'undici/lib/core/connect.js' {
  export { buildConnector as default } from 'undici';
}

declare module 'undici/lib/dispatcher/agent.js' {
  import type { Agent } from 'undici';

  const BareAgent: new (options?: Agent.Options) => Pick<Agent, 'dispatch' | 'close' | 'destroy'>;
  export default BareAgent;
}

declare module 'undici/lib/dispatcher/pool.js' {
  import type { Pool } from 'undici';

  type BarePool = Pick<Pool, 'dispatch' | 'close' | 'destroy'>;
  const BarePool: new (origin: string, options?: Pool.Options) => BarePool;
  export default BarePool;
}

declare module 'undici/lib/dispatcher/client.js' {
  import type { Client } from 'undici';

  const BareClient: new (origin: string, options?: Client.Options) => Pick<Client, 'dispatch' | 'close' | 'destroy'>;
  export default BareClient;
}
