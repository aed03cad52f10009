import type { MemberStatusView } from '@muster/contracts';
import { addressOf, type Health, type Instance } from '../src/instance.js';

export const memberOf = (nodeId: string, facts: Partial<MemberStatusView> = {}): MemberStatusView => ({
  nodeId,
  incarnation: 1,
  status: 'HEALTHY',
  reason: 'for a test',
  service: 'billing',
  zone: 'zone-a',
  tags: {},
  resources: { cores: 1, memoryBytes: 1024 },
  httpUrl: 'http://10.0.0.1:8082',
  probeUrl: null,
  marks: [],
  changedAtUnixMs: 0,
  index: 1,
  term: 1,
  healthScore: 100,
  healthTerms: [],
  phiScore: 0,
  lastHeartbeatTime: '2026-01-01T00:00:00.000Z',
  vitals: null,
  ...facts,
});

export function instanceOf(nodeId: string, health: Health, facts: Partial<MemberStatusView> = {}): Instance {
  const member = memberOf(nodeId, facts);
  return { member, health, address: addressOf(member.httpUrl), weight: member.healthScore };
}
