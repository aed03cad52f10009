import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { gossip, gossipKeys, isGossipOn } from './gossip-section.js';
import { loadConfig } from './load-config.js';

const [KEY, NEXT] = [Buffer.alloc(32, 251).toString('base64'), Buffer.alloc(16, 2).toString('base64')];
const read = (env: Record<string, string>) => loadConfig(z.strictObject({ gossip }), { env }).gossip;
const keysOf = (env: Record<string, string>) => gossipKeys(read(env), () => {})();

test.each([
  [{}, false],
  [{ MUSTER_GOSSIP_FANOUT: '5' }, false],
  [{ MUSTER_GOSSIP_KEY: KEY }, true],
  [{ MUSTER_GOSSIP_JOIN: 'a, b:7000,[::1]:7000' }, true],
  [{ MUSTER_GOSSIP_KEY: KEY, MUSTER_GOSSIP_ENABLED: 'false' }, false],
])('with %j gossip is on: %s', (env, isOn) => {
  expect(isGossipOn(read(env))).toBe(isOn);
});

test.each([
  [{ MUSTER_GOSSIP_JOIN: 'a' }, /gossip needs a key/],
  [{ MUSTER_GOSSIP_KEY: 'open sesame' }, /is a secret from .* 32 bytes in base64/],
  [{ MUSTER_GOSSIP_JOIN: 'http://a:7946' }, /without a scheme/],
  [{ MUSTER_GOSSIP_JOIN: 'a:70000' }, /host:port/],
])('%j is refused with its cause', (env, cause) => {
  expect(() => keysOf(env)).toThrow(cause);
});

test.each([
  ['lines from Windows', `\uFEFF# new\r\n${KEY}\r\n\r\n${NEXT}`],
  ["serf's keyring", JSON.stringify([KEY, NEXT], null, 2)],
])('a key file may be %s', (_, text) => {
  const folder = mkdtempSync(join(tmpdir(), 'muster-keys-'));
  writeFileSync(join(folder, 'keys'), text);
  expect(keysOf({ MUSTER_GOSSIP_KEY_FILE: join(folder, 'keys') })).toEqual([KEY, NEXT]);
  rmSync(folder, { recursive: true });
});
