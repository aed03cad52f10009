/**
 * A service that reaches three coordinators only through nginx and two gateways, on another host. Needs root, nginx and
 * iptables.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { type ClusterStatus, type CoordinatorsView, isMemberEvent, type PastEvents } from '@muster/contracts';
import { eventually } from '@muster/testing';
import { ProxiedNetwork, WAIT_MS } from '../testing/proxied-network.js';

const PROGRAM = "require('node:http').createServer((_, out) => out.end()).listen(4100)";
/** Longer than the silence that leads to a verdict. */
const AFTERMATH_MS = 15_000;

test('it outlasts the loss of a gateway and of the leader, and its own kill is found', async () => {
  const network = await ProxiedNetwork.open([8080, 8090]);
  const read = async <T>(path: string): Promise<T> => JSON.parse(await network.read(8080, path)) as T;
  const statusOf = async (): Promise<string | undefined> =>
    (await read<ClusterStatus>('/cluster/status').catch(() => undefined))?.membership?.['billing']?.status;
  const becomes = (wanted: string) =>
    eventually(`billing to be ${wanted}`, statusOf, (status) => status === wanted, WAIT_MS);
  const kill = (nodeId: string): Promise<boolean> => network.muster('muster', ['kill', nodeId]).succeeds(WAIT_MS);
  try {
    network.shell('services', 'iptables -A INPUT -p tcp --syn -j DROP');
    network.muster('muster', ['up', '--gateways', '2', '--producers', '1'], { MUSTER_STABILISATION_PERIOD_MS: '3000' });
    const billing = network.preloaded('billing', PROGRAM, {});
    await becomes('HEALTHY');
    expect(await kill('gateway-2')).toBe(true);
    await pause(AFTERMATH_MS);
    expect(await kill((await read<CoordinatorsView>('/cluster/coordinators')).leaderId ?? '')).toBe(true);
    await pause(AFTERMATH_MS);
    const { events } = await read<PastEvents>('/cluster/events?format=json&limit=200');
    const statuses = events
      .filter(isMemberEvent)
      .flatMap(({ subject, data: { from, to } }) => (subject === 'billing' && from !== to ? to : []));
    expect(statuses.toSorted()).toEqual(['HEALTHY', 'JOINING']);
    const killedAtMs = performance.now();
    await billing.kill();
    await becomes('DOWN');
    console.log(`DOWN after ${Math.round(performance.now() - killedAtMs)} ms`);
  } finally {
    await network.close();
  }
}, 400_000);
