/** Passes a request on to the coordinator with a given node id. It keeps nothing about agents, so any gateway can. */
import { jsonIn, messageOf } from '@muster/base';
import { type ClientTls, exchange, type HttpAnswer } from '@muster/net';
import { AppError } from '@muster/service-host';
import type { Relay, RelayedRequest } from '../view/membership-source.js';

export interface CoordinatorRelayOptions {
  /** Base URLs from this gateway's settings, each with a slash at its end. A caller's token goes to no other address. */
  readonly coordinators: () => readonly string[];
  readonly tls: ClientTls;
}

const NAME_MS_MAX = 1000;
/** An address is asked for its node id this often at most. Milliseconds. */
const NAME_AGAIN_MS = 1000;
const ANSWER_BYTES_MAX = 1024 * 1024;

interface Naming {
  readonly askedAtMs: number;
  /** Resolves with the node id at that address, or with undefined if nobody answers. */
  readonly nodeId: Promise<unknown>;
}

export class CoordinatorRelay implements Relay {
  private readonly urls = new Map<string, string>();
  private namings = new Map<string, Naming>();

  constructor(private readonly options: CoordinatorRelayOptions) {}

  async pass(coordinatorId: string, { path, ...request }: RelayedRequest): Promise<HttpAnswer> {
    const { coordinators, tls } = this.options;
    try {
      const known = this.urls.get(coordinatorId);
      const url = known !== undefined && coordinators().includes(known) ? known : await this.find(coordinatorId);
      const options = { ...request, tls: tls.connect(), bytesMax: ANSWER_BYTES_MAX, keepAlive: true };
      return await exchange(new URL(path, url), options);
    } catch (error) {
      // Another coordinator may come up at that address.
      if (!request.signal.aborted) this.urls.delete(coordinatorId);
      const message = `this gateway cannot reach that coordinator (${messageOf(error)}): try another one`;
      throw new AppError('NO_COORDINATOR', message, { statusCode: 503 });
    }
  }

  /** The first address that has this node id wins, so a silent coordinator delays no request to the others. */
  private async find(coordinatorId: string): Promise<string> {
    this.namings = new Map(this.options.coordinators().map((url) => [url, this.namingOf(url)]));
    const matches = Array.from(this.namings, async ([url, { nodeId }]) => {
      if ((await nodeId) !== coordinatorId) throw new Error('another node');
      return url;
    });
    const found = await Promise.any(matches).catch(() => null);
    if (found === null) throw new Error('none of its coordinators answers under that name');
    for (const [other, url] of this.urls) if (url === found || !this.namings.has(url)) this.urls.delete(other);
    this.urls.set(coordinatorId, found);
    return found;
  }

  private namingOf(url: string): Naming {
    const askedAtMs = performance.now();
    const latest = this.namings.get(url);
    if (latest !== undefined && askedAtMs - latest.askedAtMs < NAME_AGAIN_MS) return latest;
    const options = { tls: this.options.tls.connect(), timeoutMs: NAME_MS_MAX, bytesMax: ANSWER_BYTES_MAX };
    const nodeId = exchange(new URL('health/live', url), options).then(
      ({ text }) => (jsonIn(text) as { readonly nodeId?: unknown } | null | undefined)?.nodeId,
      () => undefined,
    );
    return { askedAtMs, nodeId };
  }
}
