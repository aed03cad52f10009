/** The HTTP front of a worker thread. It serves the data path on connections that the main thread has accepted. */
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { tlsFilesOf } from '@muster/config';
import { type Environment, HealthRegistry, startTracing, type TracedService } from '@muster/telemetry';
import { frontTls, HttpFront, type RawHandler, type UpgradeHandler } from '../http-front.js';
import type { Http2Options } from '../http2/http2-connections.js';
import { type HostedConfig, ownNamesOf } from '../service-host.js';
import type { ToMain } from './relay.js';

export interface ThreadFrontOptions {
  readonly http2?: Http2Options;
  readonly config: HostedConfig;
  readonly env: Environment;
  readonly host: TracedService;
  /** Whether a request is for the data path. All others go to the main thread. */
  readonly takes: (request: IncomingMessage) => boolean;
  readonly handle: RawHandler;
  readonly admitsForeign?: (request: IncomingMessage) => boolean;
  readonly upgrade: UpgradeHandler;
  readonly toMain: ToMain;
}

export interface ThreadFront {
  adopt(socket: Socket): void;
  drain(): void;
  close(): Promise<void>;
}

export async function startThreadFront(options: ThreadFrontOptions): Promise<ThreadFront> {
  const { config, env, host } = options;
  const tracing = await startTracing(env, host);
  const front = new HttpFront(
    undefined,
    frontTls(config, tlsFilesOf(config.tls ?? {})),
    config.http.idleConnectionsMax,
    options.http2,
  );
  front.identify({ ...host, health: new HealthRegistry(), ownNames: ownNamesOf(config), tracer: tracing?.tracer });
  front.offerRaw(options.handle, options.admitsForeign);
  front.offerUpgrades(options.upgrade);
  front.openInThread(options);
  return {
    adopt: (socket) => front.adopt(socket),
    drain: () => front.drain(),
    close: async () => {
      await front.close();
      await tracing?.close();
    },
  };
}
