/**
 * A NestJS client that sends messages (`@MessagePattern`) to a healthy, nearby instance. It extends the application's
 * `ClientTCP`, so nothing of NestJS is loaded here.
 */
import type { Callee } from '../call/callee.js';
import type { Caller } from '../call/caller.js';
import { type Instance, rpcUrlOf } from '../view/instance.js';
import { type Deliver, MessageAttempt, type MessageClient, type OnAnswer } from './message-attempt.js';

/** `ClientTCP` of `@nestjs/microservices`. */
export type TcpClientClass = new (options: never) => { close(): unknown };

/** The options of `ClientTCP`, without the address. */
export type NestClientOptions<C extends TcpClientClass> = Omit<
  NonNullable<ConstructorParameters<C>[0]>,
  'host' | 'port'
> & {
  /** The service's `Transport.TCP` port, or a function that returns it per instance. Default: from the instance's `rpcUrl`, else 3000. */
  readonly port?: number | ((instance: Instance) => number) | undefined;
};

export interface NestClientParts {
  readonly callee: Callee;
  readonly caller: Caller;
  /** Time limit until an answer begins. Milliseconds. */
  readonly timeoutMs: number;
}

const PORT_DEFAULT = 3000;

export function nestClientOf<C extends TcpClientClass>(
  TcpClient: C,
  options: NestClientOptions<C>,
  { callee, caller, timeoutMs }: NestClientParts,
): InstanceType<C> {
  const Base = TcpClient as unknown as new (options: object) => MessageClient;
  const connections = new MessageConnections(Base, options);

  /** Returns a function that abandons the message. */
  const send = (deliver: Deliver, onAnswer: OnAnswer): (() => void) => {
    const stopping = new AbortController();
    let latest: MessageAttempt | null = null;
    const begin = (instance: Instance, onHead: () => void): MessageAttempt => {
      const client = connections.to(instance, caller.instancesOf(callee.service));
      return (latest = new MessageAttempt({ nodeId: instance.nodeId, client, deliver, onAnswer, onHead }));
    };
    // A message may not be idempotent, so it is retried only if it was not sent.
    const carrier = { method: 'POST', isMessage: true, isBodyUsed: () => false, begin };
    caller.send(callee, carrier, { signal: stopping.signal, timeoutMs }).catch((err: unknown) => {
      if (!stopping.signal.aborted) onAnswer({ err });
    });
    return () => {
      stopping.abort();
      latest?.end();
    };
  };

  class MusterClient extends Base {
    /** Does nothing: a connection opens when an instance is chosen. */
    override connect(): Promise<void> {
      return Promise.resolve();
    }

    override publish(packet: object, onAnswer: OnAnswer): () => void {
      return send((client, respond) => client.publish(packet, respond), onAnswer);
    }

    override dispatchEvent(packet: object): Promise<void> {
      const deliver: Deliver = (client, respond) => {
        client.dispatchEvent(packet).then(
          () => respond({ isDisposed: true }),
          (err: unknown) => respond({ err }),
        );
        return () => {};
      };
      return new Promise((resolve, reject) => {
        send(deliver, ({ err }) => (err === undefined ? resolve() : reject(err as Error)));
      });
    }

    override close(): void {
      connections.keepOnly(new Map());
    }

    /** NestJS calls it. */
    onApplicationShutdown(): void {
      this.close();
    }
  }
  return new MusterClient(options) as unknown as InstanceType<C>;
}

/** One connection per instance that got a message, kept while the instance is known. */
class MessageConnections {
  private readonly clients = new Map<string, MessageClient>();

  constructor(
    private readonly Client: new (options: object) => MessageClient,
    private readonly options: { readonly port?: number | ((instance: Instance) => number) | undefined },
  ) {}

  to(instance: Instance, all: ReadonlyMap<string, Instance>): MessageClient {
    const known = this.clients.get(keyOf(instance));
    if (known !== undefined) return known;
    this.keepOnly(all);
    const rpcUrl = rpcUrlOf(instance);
    const { port = rpcUrl === null ? PORT_DEFAULT : Number(new URL(rpcUrl).port) } = this.options;
    const host = new URL(rpcUrl ?? instance.url).hostname.replace(/^\[(.*)\]$/, '$1');
    const address = { host, port: typeof port === 'function' ? port(instance) : port };
    const client = new this.Client({ ...this.options, ...address });
    this.clients.set(keyOf(instance), client);
    return client;
  }

  keepOnly(instances: ReadonlyMap<string, Instance>): void {
    const kept = new Set([...instances.values()].map(keyOf));
    for (const [key, client] of this.clients) {
      if (kept.has(key)) continue;
      this.clients.delete(key);
      client.close();
    }
  }
}

const keyOf = ({ nodeId, incarnation, url }: Instance): string => `${nodeId} ${incarnation} ${url}`;
