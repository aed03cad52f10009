/** The current routes: the built-in ones and those of the routes file, which is reloaded when it changes. */
import { ConfigError, WatchedText } from '@muster/config';
import type { Logger } from '@muster/contracts';
import { Counter, type Registry } from 'prom-client';
import { DEFAULT_ROUTES, type Route } from './route.js';
import { RouteTable } from './route-table.js';
import { readRoutes } from './routes-file.js';

export interface RouteSourceOptions {
  /** The routes file. If undefined, only the built-in routes apply. */
  readonly path: string | undefined;
  readonly builtIn?: readonly Route[];
  readonly metrics: Registry;
  readonly logger: Logger;
  readonly intervalMs?: number;
}

export class RouteSource {
  private readonly file: WatchedText<RouteTable> | null;
  private readonly builtIn: RouteTable;
  private readonly listeners = new Set<(table: RouteTable) => void>();

  /** Throws a `ConfigError` if the configured file is unusable. */
  constructor({ path, metrics, logger, builtIn = DEFAULT_ROUTES, ...rest }: RouteSourceOptions) {
    this.builtIn = new RouteTable([], builtIn);
    const readings = new Counter({
      name: 'gateway_routes_readings_total',
      help: 'Reloads of the routes file: taken, or refused as invalid.',
      labelNames: ['outcome'],
      registers: [metrics],
    });
    if (path === undefined) {
      this.file = null;
      return;
    }
    try {
      this.file = new WatchedText({
        path,
        read: (text) => tableIn(text, builtIn),
        onChange: (table) => {
          readings.inc({ outcome: 'taken' });
          logger.info({ path, routes: table.routes.length }, 'the routes were reloaded');
          for (const listener of this.listeners) listener(table);
        },
        onFault: (reason) => {
          readings.inc({ outcome: 'refused' });
          logger.error({ path, reason }, 'the routes cannot be reloaded: the previous ones stay in use');
        },
        ...rest,
      });
    } catch (error) {
      throw new ConfigError([
        `gateway.routesFile (MUSTER_GATEWAY_ROUTES_FILE) cannot be used: ${path}: ${(error as Error).message}`,
      ]);
    }
  }

  get table(): RouteTable {
    return this.file?.value ?? this.builtIn;
  }

  /** Called after each reload, and once now. */
  subscribe(listener: (table: RouteTable) => void): void {
    this.listeners.add(listener);
    listener(this.table);
  }

  close(): void {
    this.file?.close();
  }
}

function tableIn(text: string, builtIn: readonly Route[]): RouteTable {
  const read = readRoutes(text);
  if (read.kind === 'routes') return new RouteTable(read.routes, builtIn);
  throw new Error(read.problems.join('; '));
}
