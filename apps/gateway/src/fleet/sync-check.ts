/**
 * Checks that gateways share their data: writes a value to the backend, reads it back, and asks the other reachable
 * gateways whether they see it.
 *
 * With coordinators and no shared backend, it checks that the others have reached this gateway's log index.
 */
import { randomBytes } from 'node:crypto';
import type { LookupFunction } from 'node:net';
import { messageOf } from '@muster/base';
import type { ClientTls } from '@muster/net';
import { Reach } from '@muster/prober';
import type { SharedStore } from '@muster/shared-store';
import { Agent, type Dispatcher } from 'undici';
import { connectorFor } from '../connector.js';
import type { FleetNode } from '../view/fleet.js';
import type { MembershipView } from '../view/membership-view.js';
import type { SyncFinding } from './health-check.js';

/** What a gateway answers to `GET /api/cluster/sync/:probe`. */
export interface SyncAnswer {
  readonly node_id: string;
  /** Whether the gateway sees the probe value. */
  readonly found: boolean;
  /** The log index of its view. */
  readonly index: number;
}

export interface SyncCheckOptions {
  readonly nodeId: string;
  readonly httpUrl: string;
  readonly tls: ClientTls;
  /** Null if gateways share no store. */
  readonly store: SharedStore | null;
  readonly view: Pick<MembershipView, 'status'>;
}

const KEEP_MS = 60_000;
const PEER_MS = 1000;
/** How long a gateway may lag behind what coordinators agreed. Milliseconds. */
const LAG_MS = 1500;
const LAG_POLL_MS = 100;
/** Maximum number of gateways that one check asks. */
const PEERS_MAX = 32;
const PROBE = /^[\w-]{22}$/;

export class SyncCheck {
  private readonly agent: Agent;
  private readonly reach: Reach;

  constructor(private readonly options: SyncCheckOptions) {
    // Members announce their own addresses, so restrict where they can make this gateway connect.
    this.reach = new Reach([options.httpUrl]);
    const lookup: LookupFunction = (host, settings, done) =>
      this.reach.lookupFor(`http://${host}`)(host, settings, done);
    this.agent = new Agent({
      connect: connectorFor(options.tls, PEER_MS, lookup),
      headersTimeout: PEER_MS,
      bodyTimeout: PEER_MS,
    });
  }

  async close(): Promise<void> {
    await this.agent.destroy();
    await this.options.store?.close();
  }

  /** Reports failures in the finding. `fleet` includes this gateway. */
  async run(fleet: readonly FleetNode[]): Promise<SyncFinding> {
    const { store, nodeId } = this.options;
    const probe = randomBytes(16).toString('base64url');
    try {
      if (store !== null) {
        await store.put(keyOf(probe), nodeId, { ttlMs: KEEP_MS });
        if ((await store.get(keyOf(probe)))?.value !== nodeId)
          return failed('The backend does not return what was written', `${store.place} lost a write`);
      }
    } catch (error) {
      return failed('The backend takes no writes', messageOf(error));
    }
    const index = this.options.view.status()?.index ?? 0;
    const others = fleet.filter((node) => node.isActive && node.nodeId !== nodeId).slice(0, PEERS_MAX);
    const answers = await Promise.all(others.map((node) => this.askOne(node, probe, index)));
    return findingOf(others, answers, store !== null);
  }

  /** Answers the check of another gateway. */
  async answer(probe: string): Promise<SyncAnswer> {
    const { store, nodeId, view } = this.options;
    const isFound = PROBE.test(probe) && store !== null && (await store.versionOf(keyOf(probe))) !== undefined;
    return { node_id: nodeId, found: isFound, index: view.status()?.index ?? 0 };
  }

  private async ask(url: URL): Promise<SyncAnswer | null> {
    const target = { nodeId: 'gateway', incarnation: 1, probeUrl: null, httpUrl: url.href };
    if (this.reach.within(target).httpUrl === null) return null;
    try {
      return await answerOf(await this.agent.request({ origin: url.origin, path: url.pathname, method: 'GET' }));
    } catch {
      return null;
    }
  }

  /** Null if the gateway is unreachable. Heartbeats report that; it is not a sync failure. */
  private async askOne({ url }: FleetNode, probe: string, index: number): Promise<boolean | null> {
    const endMs = performance.now() + LAG_MS;
    for (;;) {
      const answer = await this.ask(new URL(`/api/cluster/sync/${probe}`, url));
      if (answer === null) return null;
      const isSynced = this.options.store === null ? answer.index >= index : answer.found;
      if (isSynced || performance.now() > endMs) return isSynced;
      await new Promise((wake) => setTimeout(wake, LAG_POLL_MS));
    }
  }
}

/** Null if the response is not a `SyncAnswer`. */
async function answerOf(response: Dispatcher.ResponseData): Promise<SyncAnswer | null> {
  const answer = (await response.body.json()) as Partial<SyncAnswer>;
  const isOne = response.statusCode === 200 && typeof answer.index === 'number' && typeof answer.found === 'boolean';
  return isOne ? (answer as SyncAnswer) : null;
}

function findingOf(others: readonly FleetNode[], answers: readonly (boolean | null)[], hasStore: boolean): SyncFinding {
  const behind = others.filter((_, at) => answers[at] === false).map(({ nodeId }) => nodeId);
  const unreached = others.filter((_, at) => answers[at] === null).map(({ nodeId }) => nodeId);
  const shared = hasStore ? 'through the backend' : 'through the coordinators';
  if (behind.length > 0) return failed(`Not all nodes share data ${shared}`, `${behind.join(', ')} reads other data`);
  const confirmed = `All nodes share data ${shared}`;
  const details = unreached.length === 0 ? confirmed : `${confirmed}; not reached: ${unreached.join(', ')}`;
  return { isSynced: true, details, error: null };
}

const failed = (details: string, error: string): SyncFinding => ({ isSynced: false, details, error });
const keyOf = (probe: string): string => `sync/${probe}`;
