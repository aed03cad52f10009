/**
 * A service that reaches three coordinators only through nginx and two gateways, on another host. Needs root, nginx and
 * iptables.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { type ClusterStatus, type CoordinatorsView, isMemberEvent, type PastEvents } from '@muster/contracts';
import { eventually } from '@muster/testing';
import { ProxiedNetwork, WAIT_MS } from '../testing/proxied-network.js';

const PROGRAM = "require('node:http').createServer((_, out) => out.end()).listen(4100)";
const TOKENS = { own: 'the-token-of-musters-services', agent: 'the-token-of-billing' };
/** Longer than the silence that leads to a verdict. */
const AFTERMATH_MS = 15_000;

test('it outlasts the loss of a gateway and of the leader, and its own kill is found', async () => {
  const network = await ProxiedNetwork.open([8080, 8090]);
  const read = async <T>(path: string): Promise<T> => JSON.parse(await network.read(8080, path, TOKENS.own)) as T;
  const statusOf = async (): Promise<string | undefined> =>
    (await read<ClusterStatus>('/cluster/status').catch(() => undefined))?.membership?.['billing']?.status;
  const becomes = (wanted: string) =>
    eventually(`billing to be ${wanted}`, statusOf, (status) => status === wanted, WAIT_MS);
  const kill = (nodeId: string): Promise<boolean> =>
    network.muster('muster', ['kill', nodeId], { MUSTER_TOKEN: TOKENS.own }).succeeds(WAIT_MS);
  try {
    network.shell('services', 'iptables -A INPUT -p tcp --syn -j DROP');
    const roles = join(network.folder, 'roles');
    writeFileSync(roles, `agent,viewer,writer,gateway ${TOKENS.own}\nagent ${TOKENS.agent}\n`);
    const cluster = network.muster('muster', ['up', '--gateways', '2', '--producers', '1'], {
      MUSTER_ACCESS_ROLES_FILE: roles,
      MUSTER_TOKEN: TOKENS.own,
      MUSTER_STABILISATION_PERIOD_MS: '3000',
    });
    const billing = network.preloaded('billing', PROGRAM, { MUSTER_TOKEN: TOKENS.agent });
    await becomes('HEALTHY').catch((cause: unknown) => {
      throw new Error(`the cluster: ${cluster.report()}; billing: ${billing.report()}`, { cause });
    });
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
