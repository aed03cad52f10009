/**
 * The load-balancing policy `muster` for `@grpc/grpc-js`. It keeps a connection to each instance that the resolver
 * lists, and lets Muster's router choose among the connected ones for each call.
 */
import type { GrpcCalls } from '../call/grpc-calls.js';

export const POLICY = 'muster';

/** gRPC hands a resolver's endpoints to the policy as they are, so they can carry more than addresses. */
export interface Endpoint {
  readonly addresses: readonly { readonly host: string; readonly port: number }[];
  readonly nodeId: string;
  readonly calls: GrpcCalls;
}

export type Outcome<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly error: { readonly code: number; readonly details: string } };

interface Picker {
  pick(call: object): object;
}
interface Channel {
  updateState(state: number, picker: Picker, errorMessage: string | null): void;
}
/** The connection to one endpoint, which reconnects by itself. */
interface Leaf {
  startConnecting(): void;
  getConnectivityState(): number;
  getPicker(): Picker;
  exitIdle(): void;
  destroy(): void;
}

/** The part of the package's `experimental` that is used. */
export interface Balancing {
  readonly LeafLoadBalancer: new (endpoint: object, channel: Channel, options: object, note: string) => Leaf;
  readonly QueuePicker: new (balancer: object) => Picker;
  readonly UnavailablePicker: new (status: { readonly details: string }) => Picker;
  createChildChannelControlHelper(parent: Channel, overrides: Channel): Channel;
  registerLoadBalancerType(name: string, balancer: object, config: object): void;
}

const STATE = { idle: 0, connecting: 1, ready: 2, failing: 3 } as const;

class Config {
  static createFromJson = (): Config => new Config();
  getLoadBalancerName = (): string => POLICY;
  toJsonObject = (): object => ({ [POLICY]: {} });
}

export function registerGrpcBalancer(grpc: Balancing): void {
  class MusterBalancer extends Balancer {
    constructor(channel: Channel) {
      super(grpc, channel);
    }
  }
  grpc.registerLoadBalancerType(POLICY, MusterBalancer, Config);
}

const keyOf = ({ nodeId, addresses }: Endpoint): string => JSON.stringify([nodeId, addresses]);

class Balancer {
  private connections = new Map<string, { readonly endpoint: Endpoint; readonly leaf: Leaf }>();
  private readonly leafChannel: Channel;
  private isUpdating = false;
  private fault = '';

  constructor(
    private readonly grpc: Balancing,
    private readonly channel: Channel,
  ) {
    this.leafChannel = grpc.createChildChannelControlHelper(channel, {
      updateState: (_state, _picker, errorMessage) => {
        this.fault = errorMessage ?? this.fault;
        if (!this.isUpdating) this.publish();
      },
    });
  }

  /** Connections to instances that stay listed are kept. Calls on the others run to their end. */
  updateAddressList(endpoints: Outcome<readonly Endpoint[]>, _config: object, options: object, note: string): boolean {
    const before = this.connections;
    this.isUpdating = true;
    this.connections = new Map(
      (endpoints.ok ? endpoints.value : []).map((endpoint) => [
        keyOf(endpoint),
        before.get(keyOf(endpoint)) ?? { endpoint, leaf: this.connect(endpoint, options, note) },
      ]),
    );
    for (const [key, { leaf }] of before) if (!this.connections.has(key)) leaf.destroy();
    this.isUpdating = false;
    if (this.connections.size === 0) this.fault = endpoints.ok ? note : endpoints.error.details;
    this.publish();
    return true;
  }

  /** Connections never idle, and back off by themselves, so gRPC's two requests need no action. */
  exitIdle(): void {}
  resetBackoff(): void {}

  destroy(): void {
    for (const { leaf } of this.connections.values()) leaf.destroy();
    this.connections.clear();
  }

  getTypeName(): string {
    return POLICY;
  }

  private connect({ addresses }: Endpoint, options: object, note: string): Leaf {
    const leaf = new this.grpc.LeafLoadBalancer({ addresses }, this.leafChannel, options, note);
    leaf.startConnecting();
    return leaf;
  }

  private publish(): void {
    const { grpc, channel, fault } = this;
    const listIn = (state: number) =>
      [...this.connections.values()].filter(({ leaf }) => leaf.getConnectivityState() === state);
    const [ready, idle] = [listIn(STATE.ready), listIn(STATE.idle)];
    if (ready[0] !== undefined) {
      const pickers = new Map(ready.map(({ endpoint, leaf }) => [endpoint.nodeId, leaf.getPicker()]));
      channel.updateState(STATE.ready, routedPicker(ready[0].endpoint.calls, pickers), null);
    } else if (listIn(STATE.connecting).length + idle.length > 0)
      channel.updateState(STATE.connecting, new grpc.QueuePicker(this), null);
    else channel.updateState(STATE.failing, new grpc.UnavailablePicker({ details: fault }), fault);
    // A connection that was lost is idle until it is asked to connect again.
    for (const { leaf } of idle) leaf.exitIdle();
  }
}

/** `pickers` has the connected instances by their node ids, and is not empty. */
function routedPicker(calls: GrpcCalls, pickers: ReadonlyMap<string, Picker>): Picker {
  const unconnected = new Set<string>();
  return {
    pick(call) {
      for (let choice = calls.choose(unconnected); choice !== null; choice = calls.choose(unconnected)) {
        const picker = pickers.get(choice.nodeId);
        if (picker !== undefined)
          return { ...picker.pick(call), onCallStarted: choice.onStart, onCallEnded: choice.onEnd };
        unconnected.add(choice.nodeId);
      }
      // The view has changed, and the resolver's new list is on its way.
      return ([...pickers.values()][0] as Picker).pick(call);
    },
  };
}
