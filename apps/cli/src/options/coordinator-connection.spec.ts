import type { CliContext } from '../context.js';
import { type ConnectionFlags, seedsOf } from './coordinator-connection.js';

const MUSTER_URL = 'gateway:8080';
const seeds = (env: CliContext['env'], flags: ConnectionFlags = {}) => seedsOf({ env, cwd: '/' } as CliContext, flags);

test('MUSTER_URL is asked for the coordinators, and needs no scheme', () => {
  expect(seeds({ MUSTER_URL })).toEqual({ urls: ['http://gateway:8080'], isComplete: false });
});

test('coordinators that are named win over MUSTER_URL', () => {
  const env = { MUSTER_URL, MUSTER_CLUSTER_COORDINATORS: 'http://a:1' };
  expect(seeds(env)).toEqual({ urls: ['http://a:1'], isComplete: true });
  expect(seeds(env, { coordinator: ['http://b:1'] })).toEqual({ urls: ['http://b:1'], isComplete: true });
});

test('--data never falls back to the cluster in MUSTER_URL', () => {
  expect(() => seeds({ MUSTER_URL }, { data: '/nowhere' })).toThrow('no local cluster is running there');
});

test('a MUSTER_URL that is no address is refused by its name', () => {
  expect(() => seeds({ MUSTER_URL: 'gateway' })).toThrow(/^MUSTER_URL gateway is not an address/);
});
