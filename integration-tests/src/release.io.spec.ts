/** What `npm run release` decides, and what it packs: see tools/release. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { repositoryFile } from './repository.js';

interface Facts {
  readonly wanted: string;
  readonly last: string;
  readonly current: string;
  readonly tags: string[];
  readonly branch: string;
  readonly changed: string[];
  readonly strays: string[];
  readonly unreleased: { readonly headings: string[]; readonly step: string };
}
interface Versions {
  readonly wantedVersion: (last: string, wanted: string) => string | null;
  readonly versionAfter: (released: string) => string;
}
interface Changelog {
  readonly unreleased: (text: string) => Facts['unreleased'];
  readonly withRelease: (text: string, version: string, date: string) => string;
  readonly notesOf: (text: string, version: string) => string;
}

const tool = (name: string): Promise<unknown> =>
  import(pathToFileURL(repositoryFile(`tools/release/${name}.mjs`)).href);
const { refusals } = (await tool('refusals')) as { refusals: (facts: Facts) => string[] };
const { wantedVersion, versionAfter } = (await tool('version')) as Versions;
const { unreleased, withRelease, notesOf } = (await tool('changelog')) as Changelog;

const READY: Facts = {
  wanted: 'minor',
  last: '0.1.0',
  current: '0.2.0-dev',
  tags: ['v0.1.0'],
  branch: 'main',
  changed: [],
  strays: [],
  unreleased: { headings: ['Added'], step: 'minor' },
};

test.each([
  ['patch', '1.4.10'],
  ['minor', '1.5.0'],
  ['major', '2.0.0'],
  ['1.6.0', '1.6.0'],
  ['v1.6.0', '1.6.0'],
  ['1.6', null],
  ['01.6.0', null],
  ['latest', null],
])('after 1.4.9, `%s` is %s', (wanted, version) => {
  expect(wantedVersion('1.4.9', wanted)).toBe(version);
});

test('between releases a checkout is older than whatever comes next', () => {
  expect(versionAfter('0.2.0')).toBe('0.2.1-dev');
});

test('nothing is refused when all is ready', () => {
  expect(refusals(READY)).toEqual([]);
  expect(refusals({ ...READY, wanted: '1.0.0' })).toEqual([]);
});

test.each<[string, Partial<Facts>]>([
  ["'next' is no version: say patch, minor, major, or one like 0.2.0", { wanted: 'next' }],
  ['0.2.0 is released already: the next one is 0.3.0 or later', { last: '0.2.0', wanted: '0.2.0', tags: ['v0.2.0'] }],
  ['0.0.9 is not newer than the last release, 0.1.0: say 0.2.0', { wanted: '0.0.9' }],
  ['0.1.1 is older than 0.2.0-dev, as this checkout calls itself: say 0.2.0', { wanted: 'patch' }],
  [
    'CHANGELOG.md lists changes under Added, Fixed, which ask for a minor release: say 0.2.0',
    { wanted: 'patch', current: '0.1.1-dev', unreleased: { headings: ['Added', 'Fixed'], step: 'minor' } },
  ],
  ['this is topic, and releases are made on main: git switch main', { branch: 'topic' }],
  ['not committed: a, b, c and 1 more: commit or stash them', { changed: ['a', 'b', 'c', 'd'] }],
  [
    'CHANGELOG.md has no entry under [Unreleased]: say there what is new for users',
    { unreleased: { headings: [], step: 'patch' } },
  ],
])('%s', (line, facts) => {
  expect(refusals({ ...READY, ...facts })).toEqual([line]);
});

test('a release gets the notes that waited, and leaves none', () => {
  const before = '# Log\n\n## [Unreleased]\n\n### Added\n\n- this\n\n### Fixed\n\n## [0.1.0] - 2026-11-21\n\n- old\n';
  expect(unreleased(before)).toEqual({ headings: ['Added'], step: 'minor' });
  const after = withRelease(before, '0.2.0', '2026-12-31');
  expect(after).toContain('## [Unreleased]\n\n## [0.2.0] - 2026-12-31\n\n### Added\n\n- this\n');
  expect(notesOf(after, '0.2.0')).toBe('### Added\n\n- this\n\n### Fixed');
  expect(unreleased(after)).toEqual({ headings: [], step: 'patch' });
});

test('the changelog has the form that a release is made from', () => {
  const text = readFileSync(repositoryFile('CHANGELOG.md'), 'utf8');
  expect(text).toContain('\n## [Unreleased]\n');
  expect(notesOf(text, '0.1.0')).toContain('### Added');
});

test('the packages work beside each other in a project of somebody else', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'muster-packages-'));
  try {
    const { packPackages } = (await tool('packages')) as {
      packPackages: (root: string, folder: string, version: string) => Promise<{ readonly filename: string }[]>;
    };
    const packed = await packPackages(repositoryFile(''), folder, '7.8.9');
    expect(packed.map(({ filename }) => filename)).toEqual(['muster-contracts-7.8.9.tgz', 'muster-agent-7.8.9.tgz']);
    const modules = join(folder, 'node_modules');
    for (const name of ['contracts', 'agent']) {
      mkdirSync(join(modules, '@muster', name), { recursive: true });
      const file = join(folder, `muster-${name}-7.8.9.tgz`);
      execFileSync('tar', ['-xzf', file, '-C', join(modules, '@muster', name), '--strip-components=1']);
      const parts = readdirSync(join(modules, '@muster', name)).toSorted();
      expect(parts).toEqual(['LICENSE', 'README.md', 'dist', 'package.json']);
    }
    const manifest = JSON.parse(readFileSync(join(modules, '@muster/agent/package.json'), 'utf8')) as object;
    expect(manifest).toMatchObject({ version: '7.8.9', dependencies: { '@muster/contracts': '7.8.9' } });
    expect(manifest).not.toHaveProperty(['dependencies', '@muster/base']);
    for (const name of ['zod', 'prom-client', '@exodus'])
      symlinkSync(repositoryFile(`node_modules/${name}`), join(modules, name));
    const program = `import { Agent } from '@muster/agent'; import { decodeBeat } from '@muster/contracts';
      const agent = new Agent({ service: 'billing', nodeId: 'billing-1', coordinators: ['http://127.0.0.1:1'] });
      await agent.start(); console.log(agent.nodeId, typeof decodeBeat); await agent.stop();`;
    const printed = execFileSync(process.execPath, ['--input-type=module', '--eval', program], { cwd: folder });
    expect(printed.toString()).toBe('billing-1 function\n');
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});
