/** Declares the options of an agent, and their defaults. */
import { inspect } from 'node:util';
import { type Logger, type MessageBus, publicUrl, type Resources } from '@muster/contracts';
import type { ClientTlsOptions } from '@muster/net';
import type { Registry } from 'prom-client';
import type { WatchOptions } from '../consumers/port.js';
import type { TextLogger } from '../runtime/logger.js';

export type CoordinatorSource = readonly string[] | (() => Promise<readonly string[]>);

export type DrainListener = (isDraining: boolean, reason: string) => void;

/** All of these options except `prefix` are passed to `new Kafka(…)` of kafkajs. */
export interface KafkaBeatOptions {
  /** Lists some of the brokers, each as `host:port`. */
  readonly brokers: readonly string[];
  /** This prefix must equal the cluster's setting `kafka.prefix`. Default: none. */
  readonly prefix?: string | undefined;
  /** Default: true with `sasl`. */
  readonly ssl?: boolean | object | undefined;
  readonly sasl?: object | undefined;
  readonly clientId?: string | undefined;
}

export interface AgentOptions {
  /** If this is false, the agent does nothing and needs no other option, which suits tests. Default: true. */
  readonly enabled?: boolean | undefined;
  /**
   * Names the node. The name must stay the same over restarts, and no other process may use it. It has 1 to 128
   * letters, digits, `.`, `_` or `-`. The default is `<service>-<host name>`, and further processes of the service on
   * that host append the lowest free suffix of `-2`, `-3` and so on.
   */
  readonly nodeId?: string | undefined;
  /** Names the service that the node belongs to, such as `producer`, in lower-case letters, digits and `-`. */
  readonly service: string;
  /** Names the failure domain of the node, such as a rack. Default: `default`. */
  readonly zone?: string | undefined;
  /** A node may have up to 32 free-form labels. The label `version` defaults to the version in `package.json`. */
  readonly tags?: Readonly<Record<string, string>> | undefined;
  /** States the CPU and memory that the node may use. Default: the limits of its control group, or else of the host. */
  readonly resources?: Resources | undefined;
  /** Others reach the node by HTTP at this URL. Pass a function if the URL is known only later. Default: none. */
  readonly httpUrl?: string | (() => string | undefined) | undefined;
  /** Others reach the node at this non-HTTP address, such as `tcp://10.0.0.7:3001`. It is sent as the tag `rpc-url`. */
  readonly rpcUrl?: string | undefined;
  /** Heartbeats are sent on this message bus of the program. It takes precedence over `heartbeat.kafka`. */
  readonly bus?: MessageBus | undefined;
  /**
   * Lists the base URLs of all coordinators, or is a function that returns them. The function is called at the start,
   * every 15 s, and every 2 s while a coordinator cannot be reached. A node keeps a lane to up to 5 coordinators. The
   * list may be empty if there is a bus. It is required unless `url` is given.
   */
  readonly coordinators?: CoordinatorSource | undefined;
  /**
   * This is the address of any gateway or coordinator, as in `MUSTER_URL`. It is used if `coordinators` is absent. The
   * agent finds the coordinators from there, and reports through that address if it cannot connect to them.
   */
  readonly url?: string | undefined;
  /**
   * The agent shows this token, which needs the role `agent`, to coordinators that require one for a direct lane. A
   * function is called at every heartbeat, so that the token can be renewed. Default: none. Unlike the preload, `Agent`
   * does not read `MUSTER_TOKEN`.
   */
  readonly token?: string | (() => string | undefined) | undefined;
  /**
   * Sets the trusted CAs and the client certificate for coordinators at `https://`. The files are reloaded when they
   * change. Default: Node's CAs, and no client certificate.
   */
  readonly tls?: ClientTlsOptions | undefined;
  readonly heartbeat?:
    | {
        /**
         * Sets the time between heartbeats, from 10 to 60000 ms. With more than the default of 1000, failures are
         * noticed later.
         */
        readonly intervalMs?: number | undefined;
        /**
         * Heartbeats go through this Kafka, and over the direct lanes while Kafka fails. This needs the package
         * kafkajs. By default, heartbeats go straight to the coordinators.
         */
        readonly kafka?: KafkaBeatOptions | undefined;
      }
    | undefined;
  /**
   * Configures the port on which the node answers probes independently of its main loop; false disables that port.
   * `host` is the address to listen on, and `advertiseHost` is the name under which others reach it. Both default to
   * the host of `httpUrl`, and without any host there is no probe port. `port` fixes the number, so that a firewall or
   * a mesh can name it; the default 0 takes any free port. If the port is in use, the agent warns and takes a free one.
   */
  readonly probe?:
    | {
        readonly host?: string | undefined;
        readonly advertiseHost?: string | undefined;
        readonly port?: number | undefined;
      }
    | false
    | undefined;
  /**
   * If this is true, heartbeats are made in their own thread, so that they continue while the main loop is stalled. The
   * default is true, except when TypeScript sources are run without being built.
   */
  readonly worker?: boolean | undefined;
  /**
   * Set this if the agent reports for another program. It is the pid whose CPU time counts, with that of its
   * descendants, or false if the program cannot be measured from here. By default, this process and its event loop are
   * measured.
   */
  readonly vitalsOf?: number | false | undefined;
  /**
   * With `vitalsOf`: what that program runs on, such as `{ name: 'python' }`. It selects the advice. Default: unknown.
   */
  readonly runtime?: { readonly name: string; readonly version?: string | undefined } | undefined;
  /** Returns the incarnation that the cluster knows, or null. With it, the first heartbeat waits for no coordinator. */
  readonly knownIncarnation?: (() => number | null) | undefined;
  /** Watches every Kafka consumer of the process. A `remedy` applies only to NestJS microservices. Default: true. */
  readonly watchConsumers?: boolean | WatchOptions | undefined;
  /** `AgentModule` runs this health controller of the application as the critical check `health`. Default: none. */
  readonly terminus?: (abstract new (...dependencies: never[]) => object) | undefined;
  /** Counts requests and their failures. With `AgentModule`, messages are counted too. Default: true. */
  readonly countRequests?: boolean | undefined;
  /**
   * Count the calls of this process to services, databases and Kafka. A function gets each target, such as
   * `https://example.com:443`, and returns false to leave it out. Default true.
   */
  readonly countCalls?: boolean | ((target: string) => boolean) | undefined;
  /** If this is false, errors are reported only by their class and code, without their message. Default: true. */
  readonly errorMessages?: boolean | undefined;
  /** Answers the readiness probe `GET /muster/ready`, and fails it while this member is an outlier. Default: false. */
  readonly readiness?: boolean | undefined;
  /** The agent registers its own metrics in this registry. By default it exports no metrics. */
  readonly metrics?: Registry | undefined;
  /** This is called with the incarnation before the first heartbeat, and again whenever the incarnation is raised. */
  readonly onIncarnation?: ((incarnation: number) => void) | undefined;
  /** Called when an operator drains the node, and when the drain is cancelled. */
  readonly onDrain?: DrainListener | undefined;
  /**
   * The agent logs to this structured logger (such as pino) or text logger (such as NestJS' `Logger`); false means no
   * logging. By default, warnings and errors go to standard error, each at most once a minute.
   */
  readonly logger?: Logger | TextLogger | false | undefined;
}

/** An agent with `enabled: false` uses these placeholder options. */
export const SWITCHED_OFF: AgentOptions = {
  service: 'disabled',
  nodeId: 'disabled',
  coordinators: () => Promise.resolve([]),
  logger: false,
};

export const INTERVAL_MS_DEFAULT = 1000;
const INTERVAL_MS_MIN = 10;
const INTERVAL_MS_MAX = 60_000;

export function intervalMsOf(options: AgentOptions): number {
  const intervalMs = options.heartbeat?.intervalMs ?? INTERVAL_MS_DEFAULT;
  if (Number.isInteger(intervalMs) && intervalMs >= INTERVAL_MS_MIN && intervalMs <= INTERVAL_MS_MAX) return intervalMs;
  throw new Error(
    `heartbeat.intervalMs is ${inspect(intervalMs)}: give it a whole number from ${INTERVAL_MS_MIN} to ${INTERVAL_MS_MAX}`,
  );
}

/** Returns the validated `heartbeat.kafka`, or null if it is not set or a `bus` takes precedence. */
export function kafkaOf({ bus, heartbeat }: AgentOptions): KafkaBeatOptions | null {
  const kafka = heartbeat?.kafka;
  if (bus !== undefined || kafka === undefined) return null;
  const brokers: unknown = kafka?.brokers;
  if (Array.isArray(brokers) && brokers.length > 0 && brokers.every((broker) => /^[^\s,/]+:\d+$/.test(broker)))
    return kafka;
  throw new Error(
    "heartbeat.kafka names no list of brokers: write it as { brokers: ['10.0.0.5:9092', '10.0.0.6:9092'] }",
  );
}

export function coordinatorUrl(text: string): string {
  if (/^https?:\/\//.test(text) && URL.canParse(text)) return text.endsWith('/') ? text : `${text}/`;
  throw new Error(`'${publicUrl(String(text))}' is no address of a coordinator: write it as http://host:port`);
}

/** Returns the address for the probe port of a node that is reached at `httpUrl`, or null if it gets no probe port. */
export function probeHostsOf(
  probe: AgentOptions['probe'],
  httpUrl: string | null,
): { readonly host: string; readonly advertiseHost: string; readonly port?: number | undefined } | null {
  if (probe === false) return null;
  const httpHost = httpUrl === null ? undefined : new URL(httpUrl).hostname.replaceAll(/^\[|\]$/g, '');
  const host = probe?.host ?? httpHost;
  const advertiseHost = probe?.advertiseHost ?? httpHost ?? host;
  return host === undefined || advertiseHost === undefined ? null : { host, advertiseHost, port: probe?.port };
}
