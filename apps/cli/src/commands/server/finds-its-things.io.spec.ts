import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { linkServer } from '../../local-cluster/running-servers.js';
import { otherLastFolder, takeFolder } from './data-folder.js';
import { type ServerFlags, serverSettings } from './settings.js';
import { type StartFacts, summaryOf } from './summary.js';

const root = mkdtempSync(join(tmpdir(), 'finds-'));
afterAll(() => rmSync(root, { recursive: true }));

function folderWith(files: Record<string, string | Buffer>): string {
  const folder = mkdtempSync(join(root, 'folder-'));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}
const settingsIn = (cwd: string, flags: Partial<ServerFlags> = {}, env = {}) =>
  serverSettings({ env, cwd }, { number: 1, ...flags });

describe('the settings file', () => {
  const PORT = 'http:\n  port: 9000\n';

  test.each([
    ['as it is', PORT],
    ['after a comment, with CRLF and a byte order mark', `\uFEFF# ours\r\n---\r\n${PORT.replaceAll('\n', '\r\n')}`],
    ['in UTF-16', Buffer.from(`\uFEFF${PORT}`, 'utf16le')],
    ['indented', '  http:\n    port: 9000\n'],
    ['as JSON', '{\n  "http": { "port": 9000 }\n}'],
    ['with dotted names', 'http.port: 9000'],
  ])('is read %s', (_, text) => {
    const cwd = folderWith({ 'muster.yaml': text });
    const { port, env } = settingsIn(cwd);
    expect([port, env['MUSTER_CONFIG']]).toEqual([9000, join(cwd, 'muster.yaml')]);
  });

  test.each(['muster.yml', 'muster.yaml', '.muster/muster.yaml'])('%s is found from elsewhere by --data', (name) => {
    expect(settingsIn(folderWith({}), { data: join(folderWith({ [name]: PORT }), '.muster') }).port).toBe(9000);
  });

  test('that is named takes precedence', () => {
    const cwd = folderWith({ 'muster.yaml': PORT, 'other.yaml': 'http:\n  port: 9100\n' });
    expect(settingsIn(cwd, { config: 'other.yaml' }).port).toBe(9100);
    expect(settingsIn(cwd, {}, { MUSTER_CONFIG: 'other.yaml' }).port).toBe(9100);
  });

  test('with a syntax error is refused by name', () => {
    expect(() => settingsIn(folderWith({ 'muster.yaml': 'notify:\n  slackUrl: [\n' }))).toThrow('muster.yaml');
  });

  test('is not a patch for Kubernetes, whatever keys lie deep in that', () => {
    const cwd = folderWith({ 'muster.yaml': 'spec:\n  tls:\n    - hosts: [a]\n' });
    expect(settingsIn(cwd).found).toEqual({ file: null, passedOver: join(cwd, 'muster.yaml') });
  });
});

describe('the data folder', () => {
  const DATA = { '.muster/coordinator-1/raft.sqlite': '' };
  function afterStartIn(folder: string) {
    const env = { XDG_STATE_HOME: folderWith({}) };
    linkServer(env, 8080, join(folder, '.muster'));
    return (cwd: string, flags: Partial<ServerFlags> = {}) => otherLastFolder(env, settingsIn(cwd, flags));
  }

  test('of the last start is named where a new cluster would be made in its place', () => {
    const first = folderWith(DATA);
    expect(() => afterStartIn(first)(folderWith({}))).toThrow(`--data ${first}/.muster`);
  });

  test('of the last start is named, and no obstacle, where there is another cluster', () => {
    const first = folderWith(DATA);
    expect(afterStartIn(first)(folderWith(DATA))).toBe(`${first}/.muster`);
  });

  test('of the last start is no concern of the same folder, a chosen one, another port, or after its deletion', () => {
    const first = folderWith(DATA);
    const start = afterStartIn(first);
    const second = folderWith({});
    expect([start(first), start(second, { data: '.muster' }), start(second, { port: 9000 })]).toEqual([
      null,
      null,
      null,
    ]);
    rmSync(join(first, '.muster'), { recursive: true });
    expect(start(second)).toBeNull();
  });

  test('of `npm start` is refused as such', async () => {
    const cwd = folderWith({ ...DATA, '.muster/coordinator-2/raft.sqlite': '' });
    await expect(takeFolder(settingsIn(cwd))).rejects.toThrow('holds the local cluster of `npm start`');
  });
});

describe('the summary', () => {
  const facts: StartFacts = {
    kind: 'own',
    agentToken: 'secret~pin',
    hasPassword: true,
    publicUrl: 'http://10.0.0.5:8080',
    pin: 'pin',
    fingerprint: 'AA:BB',
    receivers: ['slack', 'alive'],
    lastHome: null,
  };
  const summary = (cwd: string, changes: Partial<StartFacts> = {}) =>
    summaryOf(settingsIn(cwd, { host: '::' }), { ...facts, ...changes }).join('\n');

  test('names the file, the folder and the receivers, and hands out HTTPS', () => {
    const cwd = folderWith({ 'muster.yaml': 'notify: {}' });
    for (const line of [
      `settings   ${cwd}/muster.yaml`,
      `data       ${cwd}/.muster`,
      'receivers  slack, alive',
      'MUSTER_URL=https://10.0.0.5:8080 MUSTER_TOKEN=secret~pin',
    ])
      expect(summary(cwd)).toContain(line);
  });

  test.each([[[]], [['alive']]])('with the receivers %j says that nobody will be told', (receivers) => {
    expect(summary(folderWith({}), { receivers })).toContain('nobody will be told');
  });

  test('names a file that it has passed over', () => {
    expect(summary(folderWith({ 'muster.yaml': 'notfy: {}' }))).toContain("muster.yaml has none of Muster's sections");
  });
});
