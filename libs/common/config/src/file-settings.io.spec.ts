import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { loadConfig } from './load-config.js';
import { sections } from './sections.js';
import { WatchedText } from './watched-text.js';

const folder = mkdtempSync(join(tmpdir(), 'muster-config-'));
const path = join(folder, 'muster.yaml');
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function load(content: string | Uint8Array, schema: z.ZodType = z.strictObject(sections), env = {}): unknown {
  writeFileSync(path, content);
  return loadConfig(schema, { env: { MUSTER_CONFIG: path, ...env } });
}

const CLEAN = 'failure:\n  timeoutMs: 20000\ngossip:\n  fanout: 4\nphi:\n  threshold: 6\n';
const NESTED = 'cluster:\n  failure:\n    timeout: 20000\n  gossip:\n    fanout: 4\n  phi:\n    threshold: 6.0\n';
const WIDE = [Buffer.from(`\uFEFF${CLEAN}`, 'utf16le'), Buffer.from(`\uFEFF${CLEAN}`, 'utf16le').swap16()];

test.each([
  ['below cluster', NESTED],
  ['with dots', 'cluster.failure.timeout: 20000\ncluster.gossip.fanout: 4\nphi.threshold: 6.0\n'],
  [
    'with some dots, and a unit',
    'cluster:\n  failure.timeout: 20s\n  gossip.fanout: 4\ncluster.phi:\n  threshold: 6\n',
  ],
  ['with other separators', 'Failure:\n  timeout-ms: 20000\ngossip.FANOUT: 4\nphi: { threshold: 6 }\n'],
  [
    'through anchors',
    'x-slow: &slow { timeoutMs: 20000 }\nfailure: { <<: *slow }\ngossip.fanout: 4\nphi.threshold: 6\n',
  ],
  ['with CR alone', CLEAN.replaceAll('\n', '\r')],
  ['with CR alone, below a comment', `# Production\n${CLEAN}`.replaceAll('\n', '\r')],
  ...WIDE.map((bytes): [string, Uint8Array] => [`in UTF-16 that begins with ${bytes.toString('hex', 0, 2)}`, bytes]),
])('settings written %s are those of the clean form', (_, content) => {
  expect(load(content)).toEqual(load(CLEAN));
});

test('text that a caller has read itself may end its lines in CR alone, and faults name the right line', () => {
  const loadText = (text: string): unknown =>
    loadConfig(z.strictObject(sections), { env: { MUSTER_CONFIG: path }, readFile: () => text });
  expect(loadText(`# Production\n${CLEAN}`.replaceAll('\n', '\r'))).toEqual(load(CLEAN));
  expect(() => loadText('# Production\rphi:\r\tthreshold: 6\r')).toThrow('line 3: indent with blanks');
});

test('a service skips the sections of others below cluster, too', () => {
  expect(load(NESTED, z.strictObject({ cluster: sections.cluster }))).toMatchObject({ cluster: { name: 'muster' } });
});

test.each([
  ['cluster.gossip.fanot: 4', /cluster\.gossip\.fanot in .*no setting has this name.*fanout/],
  ['phy.threshold: 4', /no section has this name.*phi/],
  [`${CLEAN}cluster.failure.timeout: 1000`, /failure\.timeoutMs is set twice .* and as cluster\.failure\.timeout/],
  ['failure.timeout: 15', /failure\.timeoutMs .* is 15 from the file/],
])('%j is refused with a hint', (content, hint) => {
  expect(() => load(content)).toThrow(hint);
});

test.each([
  ['INFO', 'info'],
  ['Warning', 'warn'],
])('MUSTER_LOG_LEVEL=%s is %s', (written, level) => {
  expect(load('', undefined, { MUSTER_LOG_LEVEL: written })).toMatchObject({ log: { level } });
});

test('files that are watched may be in UTF-16, too', () => {
  for (const bytes of WIDE) {
    writeFileSync(path, bytes);
    const file = new WatchedText({ path, read: (text) => text });
    file.close();
    expect(file.value).toBe(CLEAN);
  }
});
