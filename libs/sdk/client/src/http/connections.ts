/** Keep-alive connections to instances. TLS is loaded on demand. */
import { Agent, type AgentOptions } from 'node:http';
import { BUSY_CONNECTIONS, type ClientTls, secureHttp, memberLookup, type TlsConnectOptions } from '@muster/net';

/** Below gunicorn's idle time of 2 s: requests can be lost if the server closes first. Milliseconds. */
const KEEP_ALIVE_MS = 1000;
/** Only idle connections are limited, as with `fetch`, so that open streams delay no other call. */
const IDLE_PER_INSTANCE = 256;
/** How often the certificate files are checked for a change. Milliseconds. */
const CHECK_FILES_EVERY_MS = 10_000;
const OPTIONS: AgentOptions = {
  keepAlive: true,
  timeout: KEEP_ALIVE_MS,
  maxFreeSockets: IDLE_PER_INSTANCE,
  lookup: memberLookup,
};

export class Connections {
  private readonly plain = new Agent(OPTIONS);
  /** Made anew when the certificates change. */
  private secure: { readonly tls: TlsConnectOptions; readonly agent: Agent } | null = null;
  private checkedMs = 0;

  constructor(private readonly tls: ClientTls) {}

  /** The HTTP agent for `http:` or `https:`. Throws if the certificates have never loaded. */
  agentFor(protocol: string): Agent {
    if (protocol === 'http:') return this.plain;
    const nowMs = performance.now();
    if (this.secure !== null && nowMs - this.checkedMs < CHECK_FILES_EVERY_MS) return this.secure.agent;
    this.checkedMs = nowMs;
    const tls = this.tls.connectOrThrow();
    if (this.secure?.tls === tls) return this.secure.agent;
    if (this.secure !== null) closeIdle(this.secure.agent);
    this.secure = { tls, agent: new (secureHttp().Agent)({ ...OPTIONS, ...tls }) };
    return this.secure.agent;
  }

  /** Requests under way run to their end. */
  close(): void {
    closeIdle(this.plain);
    if (this.secure !== null) closeIdle(this.secure.agent);
  }
}

/** Whether so many requests are at this instance that a late connection is explained by its full accept queue. */
export function isBusy(agent: Agent, host: string, port: string): boolean {
  const [, sockets = []] =
    Object.entries(agent.sockets).find(([name]) => name.startsWith(`${host}:${port === '' ? '' : `${port}:`}`)) ?? [];
  return sockets.filter(({ connecting }) => !connecting).length >= BUSY_CONNECTIONS;
}

function closeIdle(agent: Agent): void {
  for (const sockets of Object.values(agent.freeSockets)) for (const socket of sockets ?? []) socket.destroy();
}
