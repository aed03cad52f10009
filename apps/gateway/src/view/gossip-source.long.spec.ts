/** The contract of a view, with members that gossip on real sockets: beside coordinators, and without any. */
import { MemberGossip } from '@muster/gossip-node/protocol';
import { until } from '@muster/testing';
import { Registry } from 'prom-client';
import { coordinatorViewFixture } from '../../testing/coordinator-view-fixture.js';
import { membershipViewContract, type ViewFixture } from '../../testing/membership-view-contract.js';
import { rumourOf } from '../../testing/rumours.js';
import { silentLogger } from '../../testing/silent-logger.js';
import { GossipView } from './gossip-view.js';

const KEYS = [Buffer.alloc(32, 1).toString('base64')];
const OTHER_KEYS = [Buffer.alloc(32, 2).toString('base64')];

class Fleet {
  readonly members = new Map<string, MemberGossip>();
  readonly draining = new Set<string>();
  /** With other keys, the gateway hears nobody. */
  gatewayKeys = KEYS;

  async start(nodeId: string): Promise<MemberGossip> {
    const seeds = [...this.members.values()].flatMap(({ node }) => node?.address ?? []);
    const member = new MemberGossip({
      nodeId,
      card: () => rumourOf(nodeId, { httpUrl: 'http://127.0.0.1:9/', isDraining: this.draining.has(nodeId) }),
      keys: () => (nodeId === 'gateway' ? this.gatewayKeys : KEYS),
      host: '127.0.0.1',
      port: 0,
      join: async () => seeds,
      logger: silentLogger,
    });
    this.members.set(nodeId, member);
    member.start();
    await until('its port', () => member.node !== null);
    return member;
  }
}

async function open(quorumDoubtMs: number) {
  const fleet = new Fleet();
  const gateway = await fleet.start('gateway');
  const parts = { cluster: 'muster', quorumDoubtMs, metrics: new Registry(), logger: silentLogger };
  const coordinators = await coordinatorViewFixture(
    (agreed) => new GossipView({ ...parts, agreed, rumours: () => gateway.rumours() }),
  );
  await until('the first view', () => coordinators.view.status() !== null);
  const close = (): Promise<void> => {
    for (const member of fleet.members.values()) member.stop();
    return coordinators.close();
  };
  return { fleet, gateway, coordinators, close };
}

async function besideCoordinators(): Promise<ViewFixture> {
  const { fleet, coordinators, close } = await open(1000);
  const join = async (nodeId: string): Promise<void> => {
    await fleet.start(nodeId);
    await coordinators.join(nodeId);
  };
  return { ...coordinators, join, close };
}

async function gossipAlone(): Promise<ViewFixture> {
  const { fleet, gateway, coordinators, close } = await open(0);
  coordinators.cut();
  return {
    view: coordinators.view,
    join: async (nodeId) => void (await fleet.start(nodeId)),
    mark: async (nodeId) => void fleet.draining.add(nodeId),
    fail: async (nodeId) => fleet.members.get(nodeId)?.stop(),
    cut: () => gateway.node?.useKeys((fleet.gatewayKeys = OTHER_KEYS)),
    mend: async () => gateway.node?.useKeys((fleet.gatewayKeys = KEYS)),
    close,
  };
}

membershipViewContract('coordinators, with gossip on', besideCoordinators);
membershipViewContract('gossip alone', gossipAlone, 'reports');
