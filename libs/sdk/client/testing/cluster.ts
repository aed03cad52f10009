/** A small cluster, and clients of it, that end with the test. */
import type { BriefMember } from '@muster/contracts';
import type { ClientOptions } from '../src/options.js';
import { connect, type Muster } from '../src/muster.js';
import { FakeWatchServer, memberAt } from './fake-watch-server.js';
import { Instance } from './instances.js';

const closing: (() => unknown)[] = [];

/** After each test. What was begun last ends first. */
export async function closeAll(): Promise<void> {
  for (const close of closing.splice(0).toReversed()) await close();
}

export const later = (close: () => unknown): void => void closing.push(close);

/** Instances `billing-1`, `billing-2` and so on. */
export async function clusterOf(
  count: number,
  facts: Partial<BriefMember> = {},
): Promise<{ watchServer: FakeWatchServer; instances: readonly Instance[] }> {
  const names = Array.from({ length: count }, (_, index) => `billing-${index + 1}`);
  const instances = await Promise.all(names.map((name) => Instance.start(name)));
  const watchServer = await FakeWatchServer.start(
    instances.map(({ url }, index) => memberAt(url, { nodeId: names[index] ?? '', ...facts })),
  );
  later(() => watchServer.close());
  for (const instance of instances) later(() => instance.close());
  return { watchServer, instances };
}

export function clientOf(url: string, options: ClientOptions = {}): Muster {
  const muster = connect({ url, logger: false, ...options });
  later(() => muster.close());
  return muster;
}
