/**
 * A client of the cluster: one view for all services that it calls. It begins to follow the cluster with the first
 * service that is requested.
 */
import { ClientTls } from '@muster/net';
import { type Callee, ruleOf, type ServiceOptions } from './call/callee.js';
import { Caller } from './call/caller.js';
import { clientLogger } from './client-logger.js';
import { Connections } from './http/connections.js';
import { type Grpc, registerGrpcResolver } from './libraries/grpc-resolver.js';
import { type Interceptor, interceptorOf } from './libraries/undici-interceptor.js';
import { type ClientOptions, settingsOf } from './options.js';
import { Service } from './service.js';
import { Changes } from './view/changes.js';
import { ClientFollower } from './view/follower.js';

/** The state of the client's view. */
export interface ClientStatus {
  /** The coordinator or gateway being followed; null while none is reachable. */
  readonly source: string | null;
  /** Age of the view; infinite before the first snapshot. Milliseconds. */
  readonly ageMs: number;
  /** False without a source, or while the source reports no quorum. */
  readonly hasQuorum: boolean;
  /** Why there is no source; null while there is one. */
  readonly fault: string | null;
}

const SERVICE = /^[a-z][a-z0-9-]{0,62}$/;

export class Muster {
  private readonly services = new Map<string, { readonly service: Service; readonly callee: Callee }>();
  private readonly changes: Changes;
  private readonly follower: ClientFollower;
  private readonly caller: Caller;
  private readonly connections: Connections;
  private readonly timeoutMs: number;

  /** Throws a one-line error for an invalid option. */
  constructor(options: ClientOptions = {}, env: NodeJS.ProcessEnv = process.env) {
    const settings = settingsOf(options, env);
    const tls = new ClientTls(settings.tls);
    const logger = clientLogger(options.logger);
    this.changes = new Changes((err) => logger.warn({ err }, `a listener of watch() threw: ${String(err)}`));
    this.timeoutMs = settings.timeoutMs;
    this.connections = new Connections(tls);
    this.follower = new ClientFollower({
      addresses: settings.addresses,
      token: settings.token,
      tls,
      logger,
      onChange: () => {
        this.caller.update(this.follower.view);
        this.changes.tell();
      },
    });
    this.caller = new Caller({
      settings,
      view: () => this.follower.view,
      changes: this.changes,
      fault: () => this.follower.fault,
    });
  }

  /** Returns the same object for the same name and options. */
  service(name: string, options: ServiceOptions = {}): Service {
    return this.entryOf(name, options).service;
  }

  /**
   * Lets channels of `@grpc/grpc-js` (1.14 or later) find services: `muster:///billing`, or by tags
   * `muster:///billing?version=2`. Pass the package as it was imported.
   */
  resolveGrpc(grpc: Grpc): void {
    const { caller, changes } = this;
    registerGrpcResolver(grpc, { caller, changes, calleeOf: (name, tags) => this.entryOf(name, { tags }).callee });
  }

  /**
   * For `compose` of a dispatcher of undici 7 or later: requests to `http://<name of a service>/…` go to its instances,
   * all others where they went before.
   */
  interceptor(...services: readonly string[]): Interceptor {
    const { caller, timeoutMs } = this;
    return interceptorOf(new Map(services.map((name) => [name, this.entryOf(name, {}).callee])), { caller, timeoutMs });
  }

  status(): ClientStatus {
    const { source, view, fault } = this.follower;
    const ageMs = view.ageMs(performance.now());
    return { source, ageMs, hasQuorum: view.hasQuorum && source !== null, fault: source === null ? fault : null };
  }

  /** Calls in flight finish, calls that wait for an instance fail, and `watch` ends. */
  close(): void {
    this.follower.close();
    this.changes.close();
    this.connections.close();
  }

  private entryOf(name: string, options: ServiceOptions): { readonly service: Service; readonly callee: Callee } {
    this.changes.check();
    const rule = ruleOf(options);
    const key = rule === null ? name : `${name} ${JSON.stringify(rule)}`;
    const known = this.services.get(key);
    if (known !== undefined) return known;
    if (typeof name !== 'string' || !SERVICE.test(name))
      throw new TypeError(
        `'${String(name)}' is no name of a service: 1-63 lower-case letters, digits or '-', as its agents have it under \`service\``,
      );
    const { caller, connections, timeoutMs, changes } = this;
    const callee = { service: name, rule };
    const entry = { service: new Service(name, { callee, caller, connections, timeoutMs, changes }), callee };
    this.services.set(key, entry);
    this.follower.start();
    return entry;
  }
}

/** A string is the option `url`. Without options it finds the cluster by the environment, as a service of Muster does. */
export const connect = (options: ClientOptions | string = {}): Muster =>
  new Muster(typeof options === 'string' ? { url: options } : options);
