import { ALL_PARTS, type PartQuery } from '@muster/log-query';
import { Registry } from 'prom-client';
import type { Peer } from './peers.js';
import { SpreadQuery } from './spread-query.js';

const databases = ['a', 'b'];
const peer = (database: string, healthScore: number): Peer => ({
  database,
  databases,
  healthScore,
  nodeId: database,
  id: database,
  revision: '',
  group: '',
  url: null,
  fault: null,
  complete: ALL_PARTS,
  filling: [],
  offsets: {},
  isIdle: true,
  isCurrent: true,
});

test('when the healthiest holder hangs, another one answers and the first request is cancelled', async () => {
  const items = [{ id: '1', time: '2026-01-02T03:04:05.000Z' }];
  const seen: string[] = [];
  const query = new SpreadQuery({
    databases,
    peers: async () => [peer('a', 60), peer('b', 100)],
    statementMsMax: 3_600_000,
    registry: new Registry(),
    reader: {
      count: () => Promise.reject(new Error('not asked for')),
      logs: ({ holder }, _, signal) =>
        new Promise((resolve, reject) => {
          seen.push(holder.database);
          if (holder.database === 'a') return resolve({ items, nextCursor: null });
          signal.addEventListener('abort', () => {
            seen.push('b is cancelled');
            reject(new Error('cancelled'));
          });
        }),
    },
  });
  expect(await query.logs({}, 10, 'one', new AbortController().signal)).toEqual({
    items,
    nextCursor: null,
    missing: [],
  });
  expect(seen).toEqual(['b', 'a', 'b is cancelled']);
});

test('when the caller goes, its request is cancelled, and no database counts as failed', async () => {
  const [caller, registry] = [new AbortController(), new Registry()];
  const asked: string[] = [];
  const hang = ({ holder }: PartQuery<Peer>, _: unknown, signal: AbortSignal): Promise<never> =>
    new Promise((_resolve, reject) => {
      asked.push(holder.database);
      signal.addEventListener('abort', () => reject(new Error('cancelled')));
      caller.abort();
    });
  const query = new SpreadQuery({
    databases,
    peers: async () => [peer('a', 60), peer('b', 100)],
    statementMsMax: 3_600_000,
    registry,
    reader: { count: hang, logs: hang },
  });
  await expect(query.logs({}, 10, 'one', caller.signal)).rejects.toMatchObject({ code: 'QUERIES_EXHAUSTED' });
  expect(asked).toEqual(['b']);
  expect(await registry.metrics()).not.toContain('outcome="failed"');
});
