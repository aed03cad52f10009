/** Follows the cluster for a command until it is stopped. */
import { once } from 'node:events';
import { ClusterView, Follower, positionOf } from '@muster/cluster-watch';
import type { WatchMessage } from '@muster/contracts';
import { upgradeWatchMessage } from '@muster/upgrade/answers';
import { tlsInUse, type Token } from './http-json.js';

/** Maximum backoff. Short, because a person is waiting for the cluster to return. Milliseconds. */
const PAUSE_MS_MAX = 2000;

export interface WatchListener {
  onMessage(message: WatchMessage): void;
  /** Called for each stream that is followed, just before its snapshot. */
  onConnected(url: string): void;
  /** Called once per outage, when every address has failed. */
  onLost(url: string, why: string): void;
}

/** Resolves when `signal` aborts; never rejects. */
export async function watchCluster(
  urls: readonly string[],
  listener: WatchListener,
  signal: AbortSignal,
  token?: Token,
): Promise<void> {
  if (signal.aborted) return;
  const shown = { index: null as number | null, size: 0 };
  let fault = { url: '', why: '' };
  let isLost = false;
  const show = (message: WatchMessage): void => {
    shown.index = positionOf(message).index;
    listener.onMessage(message);
  };
  const follower = new Follower<WatchMessage, ClusterView>({
    addresses: () => urls.map((url) => `${url}/`),
    connect: () => ({ query: '', token, tls: tlsInUse(), read: parseMessage, fold: new ClusterView(Infinity) }),
    positionOf,
    pauseMsMax: PAUSE_MS_MAX,
    searchPauseMsMax: PAUSE_MS_MAX,
    tokenHint: 'give --token-file FILE, or set MUSTER_TOKEN',
    shown: () => shown,
    onAdopt: ({ address, fold }) => {
      const status = fold.statusAt(performance.now());
      isLost = false;
      shown.size = fold.size;
      listener.onConnected(address.slice(0, -1));
      if (status !== null) show({ kind: 'snapshot', status });
    },
    onMessage: show,
    onFault: (address, why) => (fault = { url: address.slice(0, -1), why }),
    onOutage: () => {
      if (!isLost) listener.onLost(fault.url, fault.why);
      isLost = true;
    },
  });
  follower.start();
  await once(signal, 'abort');
  await follower.close();
}

/** Kinds this build does not know are skipped, so that a newer coordinator may send more. */
function parseMessage(data: string): WatchMessage | null {
  try {
    const message: unknown = JSON.parse(data);
    if (typeof message !== 'object' || message === null || !('kind' in message)) return null;
    return ['snapshot', 'member', 'brakes', 'removed', 'pulse'].includes(String(message.kind))
      ? upgradeWatchMessage(message as WatchMessage)
      : null;
  } catch {
    return null;
  }
}
