/** Members for tests of pure functions. */
import type { BriefMember } from '@muster/contracts';
import { reasonFields } from '@muster/explain';

/** `a-1`, `a-2`, … of the service `a`, healthy for five hours. */
export const someMembers = (count: number, facts: Partial<BriefMember>): BriefMember[] =>
  Array.from({ length: count }, (_, at) => ({
    nodeId: `a-${at + 1}`,
    incarnation: 1,
    status: 'HEALTHY',
    ...reasonFields({ kind: 'stable', forMs: 30000 }),
    service: 'a',
    zone: 'zone-a',
    tags: {},
    resources: { cores: 1, memoryBytes: 1024 },
    httpUrl: null,
    probeUrl: null,
    marks: [],
    changedAtUnixMs: 1_766_000_000_000 - 18_000_000,
    index: at + 1,
    term: 1,
    healthScore: 100,
    lastHeartbeatTime: '2026-01-01T00:00:00.000Z',
    worst: null,
    ...facts,
  }));
