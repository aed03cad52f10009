/** One service as its callers see it. */
import { type BodyGiven, bodyOf } from './call/body.js';
import { httpCarrier } from './call/attempt.js';
import type { Callee } from './call/callee.js';
import type { Caller } from './call/caller.js';
import { headersOf } from './call/headers.js';
import { responseOf } from './call/response.js';
import { targetOf } from './call/target.js';
import type { Connections } from './http/connections.js';
import { type AxiosConfig, axiosConfigOf } from './libraries/axios-config.js';
import { nestClientOf, type NestClientOptions, type TcpClientClass } from './libraries/nest-client.js';
import { duration } from './options.js';
import type { Changes } from './view/changes.js';
import type { Instance } from './view/instance.js';

/** The options of `fetch`, without the browser-only ones. */
export interface CallInit {
  readonly method?: string | undefined;
  readonly headers?: RequestInit['headers'] | undefined;
  /** A stream is sent once; anything else is sent again where that is safe. */
  readonly body?: BodyGiven;
  readonly signal?: AbortSignal | null | undefined;
  /** Longest time until an answer begins. Milliseconds, > 0. Default: that of the client. */
  readonly timeoutMs?: number | undefined;
  /** False: a request that was sent is never sent again. Default true. */
  readonly retries?: boolean | undefined;
  /** Answers with these statuses are tried at another instance, if the request may be repeated. Default: none. */
  readonly retryOn?: readonly number[] | undefined;
  /** True: the request may be repeated, also if it is a POST or PATCH. Default false. */
  readonly idempotent?: boolean | undefined;
}

export type InstancesListener = (instances: readonly Instance[]) => void;

/** @internal Applications get a `Service` from `Muster.service`, and do not construct one. */
export interface ServiceParts {
  readonly callee: Callee;
  readonly caller: Caller;
  readonly connections: Connections;
  readonly timeoutMs: number;
  readonly changes: Changes;
}

export class Service {
  constructor(
    readonly name: string,
    private readonly parts: ServiceParts,
  ) {}

  /**
   * Sends a request to a healthy, nearby instance and returns its response, whatever the status. `target` is a path, or
   * `http://<name of the service>/…`, so that this can replace `fetch`.
   *
   * When an instance fails, another one is tried if that is safe: the request never arrived, or its method is
   * idempotent and its body can be sent again.
   */
  readonly fetch = async (target: string | URL | Request, init: CallInit = {}): Promise<Response> => {
    const request = target instanceof Request ? target : null;
    const path = targetOf(this.name, request === null ? (target as string | URL) : request.url);
    const body = await bodyOf(init.body === undefined ? request && (await bytesOf(request)) : init.body);
    const method = (init.method ?? request?.method ?? 'GET').toUpperCase();
    const headers = headersOf(init.headers ?? request?.headers, body);
    const { callee, caller, connections, timeoutMs } = this.parts;
    const signal = init.signal ?? request?.signal;
    const answered = await caller.send(callee, httpCarrier({ method, path, headers, body }, connections, init), {
      signal,
      timeoutMs: duration('timeoutMs', init.timeoutMs ?? timeoutMs, 1),
    });
    return responseOf(answered, path, signal);
  };

  /** For `axios.create` (axios 1.12 or later): sends its requests through `fetch`. */
  get axios(): AxiosConfig {
    return axiosConfigOf(this);
  }

  /**
   * A client for messages to services of NestJS, made from its `ClientTCP`. A message goes to an instance as `fetch`
   * would choose it; to another one only if it did not arrive.
   */
  nestClient<C extends TcpClientClass>(
    TcpClient: C,
    options: NestClientOptions<C> = {} as NestClientOptions<C>,
  ): InstanceType<C> {
    return nestClientOf(TcpClient, options, this.parts);
  }

  /** Picks an instance as `fetch` would, for callers that use another protocol. */
  pick(): Promise<Instance> {
    return this.parts.caller.pick(this.parts.callee);
  }

  /**
   * Reports the instances that get requests: now, if any is known, and on every change. Returns a function to stop.
   * Without a listener, read it with `for await`; a slow reader gets only the latest list.
   */
  watch(listener: InstancesListener): () => void;
  watch(): AsyncGenerator<readonly Instance[], void, undefined>;
  watch(listener?: InstancesListener): (() => void) | AsyncGenerator<readonly Instance[], void, undefined> {
    return listener === undefined ? this.changes() : this.subscribe(listener);
  }

  private subscribe(listener: InstancesListener, onClose?: () => void): () => void {
    let lastEmitted: string | null = null;
    const emitIfChanged = (): void => {
      const instances = this.parts.caller.usable(this.parts.callee);
      const facts = JSON.stringify(instances, FACTS);
      if (facts === lastEmitted || (lastEmitted === null && instances.length === 0)) return;
      lastEmitted = facts;
      listener(instances);
    };
    const stop = this.parts.changes.listen(emitIfChanged, onClose);
    emitIfChanged();
    return stop;
  }

  private async *changes(): AsyncGenerator<readonly Instance[], void, undefined> {
    let latest: readonly Instance[] | null = null;
    let isClosed = false;
    let wake = (): void => {};
    const stop = this.subscribe(
      (instances) => {
        latest = instances;
        wake();
      },
      () => {
        isClosed = true;
        wake();
      },
    );
    try {
      while (!isClosed) {
        const instances: readonly Instance[] | null = latest;
        latest = null;
        if (instances !== null) yield instances;
        else await new Promise<void>((resolve) => (wake = resolve));
      }
    } finally {
      stop();
    }
  }
}

/** The fields that count as a change. Scores do not: they change all the time. */
const FACTS = ['nodeId', 'incarnation', 'url', 'status', 'zone', 'marks'];

/** Buffers the body of a `Request`; null if it has none. */
const bytesOf = async (request: Request): Promise<ArrayBuffer | null> =>
  request.body === null ? null : request.arrayBuffer();
