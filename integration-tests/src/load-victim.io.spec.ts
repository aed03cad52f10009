/** Which member load-test.sh kills, from a given status of the cluster. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const CHOOSER = fileURLToPath(new URL('../lib/load-victim.mjs', import.meta.url));

function choose(statuses: Record<string, string>, hasQuorum = true): string {
  const membership = Object.fromEntries(
    Object.entries(statuses).map(([nodeId, status]) => [nodeId, { nodeId, status, service: nodeId.split('-')[0] }]),
  );
  const input = JSON.stringify({ hasQuorum, membership });
  return spawnSync(process.execPath, [CHOOSER], { input, encoding: 'utf8' }).stdout.trim();
}

test.each<[string, Record<string, string>, string]>([
  ['the last of two producers is killed', { 'producer-b': 'HEALTHY', 'producer-a': 'HEALTHY' }, 'kill producer-b'],
  ['a DEGRADED producer still serves', { 'producer-a': 'DEGRADED', 'producer-b': 'HEALTHY' }, 'kill producer-b'],
  [
    'a producer that is joining is waited for',
    { 'producer-a': 'JOINING', 'producer-b': 'HEALTHY', 'node-1': 'HEALTHY' },
    'wait producer-a is JOINING',
  ],
  [
    'a consumer that is joining is waited for',
    { 'producer-a': 'HEALTHY', 'producer-b': 'HEALTHY', 'consumer-a': 'JOINING' },
    'wait consumer-a is JOINING',
  ],
  ['the last living producer is spared', { 'producer-a': 'DOWN', 'producer-b': 'HEALTHY' }, 'none'],
  ['a single producer is not waited for', { 'producer-a': 'LEFT', 'producer-b': 'JOINING' }, 'none'],
  ['a bare node is killed instead of it', { 'producer-a': 'HEALTHY', 'node-1': 'HEALTHY' }, 'kill node-1'],
])('%s', (_, statuses, verdict) => {
  expect(choose(statuses)).toBe(verdict);
});

test('nobody is killed before the cluster has a quorum', () => {
  expect(choose({ 'producer-a': 'HEALTHY', 'producer-b': 'HEALTHY' }, false)).toBe('wait the cluster has no quorum');
});
