/** A resolver for `@grpc/grpc-js` that follows the client's view. It lists the instances, and `grpc-balancer.ts` chooses among them. */
import type { Callee } from '../call/callee.js';
import type { Caller } from '../call/caller.js';
import type { Changes } from '../view/changes.js';
import { type Instance, rpcUrlOf } from '../view/instance.js';
import { type Balancing, type Endpoint, type Outcome, POLICY, registerGrpcBalancer } from './grpc-balancer.js';

/** The part of `@grpc/grpc-js` that is used. */
export interface Grpc {
  readonly experimental: { registerResolver(scheme: string, resolver: never): void };
}

export interface ResolverParts {
  readonly caller: Pick<Caller, 'usable' | 'pick' | 'noMember' | 'grpcCallsTo'>;
  readonly changes: Changes;
  readonly calleeOf: (name: string, tags: Readonly<Record<string, string>>) => Callee;
}

type Listener = (
  endpoints: Outcome<object[]>,
  attributes: object,
  config: Outcome<object> | null,
  note: string,
) => void;
interface Target {
  readonly path: string;
}

const UNAVAILABLE = 14;
/** Without it, gRPC would send all calls to the first instance. */
const SERVICE_CONFIG = { ok: true, value: { loadBalancingConfig: [{ [POLICY]: {} }], methodConfig: [] } } as const;

export function registerGrpcResolver(grpc: Grpc, parts: ResolverParts): void {
  const { experimental } = (grpc ?? {}) as { experimental?: object };
  if (experimental === undefined || !('statusOrFromValue' in experimental))
    throw new TypeError(
      "resolveGrpc takes the package @grpc/grpc-js, 1.14 or later: import * as grpc from '@grpc/grpc-js'",
    );
  class MusterResolver extends Resolver {
    constructor(target: Target, listener: Listener, options: Readonly<Record<string, unknown>>) {
      const [name = '', query] = target.path.split('?', 2);
      const config = options['grpc.service_config'] === undefined ? SERVICE_CONFIG : null;
      const callee = parts.calleeOf(name, Object.fromEntries(new URLSearchParams(query)));
      const calls = parts.caller.grpcCallsTo(callee);
      const endpointOf = (instance: Instance): Endpoint => ({
        addresses: [socketAddressOf(instance)],
        nodeId: instance.nodeId,
        calls,
      });
      super(parts, callee, (found) => {
        if (!(found instanceof Error)) return listener({ ok: true, value: found.map(endpointOf) }, {}, config, '');
        // gRPC needs both answers. After an error alone it goes on calling its previous instances, and after an empty
        // list alone it lets new calls wait until their deadline.
        listener({ ok: true, value: [] }, {}, config, found.message);
        listener({ ok: false, error: { code: UNAVAILABLE, details: found.message } }, {}, config, found.message);
      });
    }

    static getDefaultAuthority({ path }: Target): string {
      return path.split('?', 1)[0] ?? '';
    }
  }
  registerGrpcBalancer(experimental as unknown as Balancing);
  grpc.experimental.registerResolver('muster', MusterResolver as never);
}

class Resolver {
  private stop: (() => void) | null = null;
  /** The addresses that gRPC has; null before the first answer. */
  private lastEmitted: string | null = null;

  constructor(
    private readonly parts: ResolverParts,
    private readonly callee: Callee,
    private readonly emit: (found: readonly Instance[] | Error) => void,
  ) {}

  /**
   * gRPC calls this at the first call, after idling, and whenever a connection is not ready. Only the first request is
   * answered, and changes follow by themselves. Each answer makes gRPC connect anew and ask again without a pause, so
   * repeating a list would never let the event loop turn.
   */
  updateResolution(): void {
    if (this.stop !== null) return;
    try {
      this.stop = this.parts.changes.listen(() => this.poll(false));
    } catch (error) {
      // The client was closed, so no change will follow.
      this.stop = () => {};
      return queueMicrotask(() => this.emit(error as Error));
    }
    // This waits for a first instance as long as any other call does.
    const poll = (): void => this.poll(true);
    this.parts.caller.pick(this.callee).then(poll, poll);
  }

  /** gRPC calls this when the channel closes or idles. It forgets its addresses then. */
  destroy(): void {
    this.stop?.();
    this.stop = null;
    this.lastEmitted = null;
  }

  private poll(isDue: boolean): void {
    const instances = this.parts.caller.usable(this.callee);
    const addresses = instances
      .map((instance) => `${instance.nodeId} ${addressOf(instance)}`)
      .toSorted()
      .join(' ');
    if (
      this.stop === null ||
      addresses === this.lastEmitted ||
      (addresses === '' && this.lastEmitted === null && !isDue)
    )
      return;
    this.lastEmitted = addresses;
    this.emit(instances.length > 0 ? instances : this.parts.caller.noMember(this.callee));
  }
}

const addressOf = (instance: Instance): string => rpcUrlOf(instance) ?? instance.url;

function socketAddressOf(instance: Instance): Endpoint['addresses'][number] {
  const { hostname, port, protocol } = new URL(addressOf(instance));
  const host = hostname.replace(/^\[|\]$/g, '');
  return { host, port: Number(port) || (protocol === 'https:' ? 443 : 80) };
}
