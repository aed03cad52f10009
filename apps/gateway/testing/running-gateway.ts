/** A whole gateway on a port of its own, behind coordinators that say what a test wants. */
import 'reflect-metadata';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type RunningService, startService } from '@muster/service-host';
import { gatewayService } from '../src/gateway-service.js';
import { FakeCoordinator } from './fake-coordinator.js';
import { memberOf, statusOf } from './members.js';

export interface Gateways {
  /** A data folder, removed by `close`. */
  readonly folder: string;
  /** Cleanups that `close` runs in reverse order. */
  readonly open: (() => Promise<void>)[];
  coordinator(...members: Parameters<typeof memberOf>[]): Promise<FakeCoordinator>;
  gateway(coordinators: readonly string[], env?: Readonly<Record<string, string>>): Promise<RunningService>;
  close(): Promise<void>;
}

export function gateways(): Gateways {
  const folder = mkdtempSync(join(tmpdir(), 'muster-gateway-'));
  const open: (() => Promise<void>)[] = [];
  return {
    folder,
    open,
    coordinator: async (...members) => {
      const fake = await FakeCoordinator.start(statusOf(...members.map(([nodeId, facts]) => memberOf(nodeId, facts))));
      open.push(() => fake.close());
      return fake;
    },
    gateway: async (coordinators, env = {}) => {
      const running = await startService(
        gatewayService({
          MUSTER_NODE_ID: 'gateway-1',
          MUSTER_NODE_DATA_DIR: folder,
          MUSTER_HTTP_HOST: '127.0.0.1',
          MUSTER_HTTP_PORT: '0',
          MUSTER_LOG_LEVEL: 'silent',
          MUSTER_HEARTBEAT_INTERVAL_MS: '50',
          // Fake coordinators send little, and their silence must not restart the stream.
          MUSTER_GATEWAY_WATCH_SILENCE_MS: '60000',
          MUSTER_BUS_URL: `embedded:${join(folder, 'nobody.sock')}`,
          MUSTER_CLUSTER_COORDINATORS: coordinators.join(','),
          ...env,
        }),
      );
      open.push(() => running.close());
      return running;
    },
    close: async () => {
      for (const close of open.splice(0).toReversed()) await close();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

export const ask = (running: RunningService, path: string, init: RequestInit = {}): Promise<Response> =>
  fetch(`http://127.0.0.1:${running.port}${path}`, init);

export const isReady = (running: RunningService) => async (): Promise<boolean> =>
  (await ask(running, '/health/ready')).status === 200;
