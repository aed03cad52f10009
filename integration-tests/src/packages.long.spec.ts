/**
 * Both packages, installed into empty folders from tarballs and from a git URL. The programs that use them are the
 * examples of the guides and of the package's own README.
 *
 * @minutes 11
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { InstalledCluster, waitFor } from '../testing/installed-cluster.js';
import { example } from '../testing/manual-examples.js';
import { UserProject } from '../testing/user-project.js';
import { repositoryFile } from './repository.js';

const MS_MAX = 600_000;
const NEST = example('billing.ts');
const NEST_ON_FASTIFY = `import { FastifyAdapter } from '@nestjs/platform-fastify';
import { Logger } from '@nestjs/common';
${NEST.replace('create(Billing', '$&, new FastifyAdapter()').replace('forRoot({', "$& logger: new Logger('muster'),")}`;
const PLAIN = example('billing.mjs');
const served = () => ({
  caller: expect.stringMatching(/^200 \S+ \{ id: '7' \}\n$/),
  service: expect.not.stringContaining('the heartbeat thread'),
});
const TSC = ['--strict', '--experimentalDecorators', '--target', 'es2022', '--types', 'node'];
const NODE_TYPES = '@types/node@24.10.1';
/** What NestJS itself loads only if it is installed. */
const OPTIONAL_TO_NEST = ['@nestjs/microservices', '@nestjs/websockets', 'class-validator', 'class-transformer'];

const root = mkdtempSync(join(tmpdir(), 'muster-packages-'));
const project = (name: string): UserProject => new UserProject(join(root, name));
const tool = (path: string): string => join(root, 'tools', 'node_modules', path);
const node = (major: number): string => (major === 24 ? process.execPath : tool(`node${major}/bin/node`));
const filesIn = (name: string): string[] => readdirSync(join(root, name)).map((file) => join(root, name, file));
const agentTarball = (): string[] => filesIn('packed').filter((file) => file.includes('muster-agent-'));

const compile = (user: UserProject, ...args: string[]): Promise<string> =>
  user.run('node', repositoryFile('node_modules/ts7/bin/tsc'), ...TSC, '--module', 'nodenext', ...args);
/** TypeScript 7 no longer has the old resolution. */
const compileAsOfOld = (user: UserProject, ...args: string[]): Promise<string> =>
  user.run('node', tool('typescript/bin/tsc'), ...TSC, '--esModuleInterop', '--module', 'commonjs', ...args);

/** Each writes into a folder without node_modules. */
const BUNDLERS = {
  esbuild: (user: UserProject, entry: string, to: UserProject, file: string) =>
    user.run(
      tool('esbuild/bin/esbuild'),
      entry,
      '--bundle',
      '--minify',
      '--platform=node',
      `--format=${file.endsWith('.mjs') ? 'esm' : 'cjs'}`,
      `--outfile=${join(to.folder, file)}`,
      ...OPTIONAL_TO_NEST.map((name) => `--external:${name}`),
    ),
  webpack: (user: UserProject, entry: string, to: UserProject, file: string) =>
    user.run(
      'node',
      '--eval',
      `require('${tool('webpack')}')({ mode: 'production', optimization: { minimize: false }, target: 'node',
         entry: './${entry}', output: { path: '${to.folder}', filename: '${file}' },
         externalsType: 'commonjs', externals: new RegExp('^(${OPTIONAL_TO_NEST.join('|')})') },
       (error, stats) => { if (error || stats.hasErrors()) throw error ?? stats.toString('errors-only'); })`,
    ),
};

beforeAll(async () => {
  execFileSync(process.execPath, [repositoryFile('tools/run.cjs'), '--pack', join(root, 'packed')]);
  const nodes = [18, 20, 22].map((major) => `node${major}@npm:node-${process.platform}-${process.arch}@${major}`);
  await project('tools').install('--no-bin-links', 'esbuild@0.28.2', 'webpack@5.114.1', 'typescript@5.9.3', ...nodes);
}, MS_MAX);
afterAll(() => rmSync(root, { recursive: true, force: true }), MS_MAX);

const nestPackages = (major: number): string[] =>
  ['common', 'core', 'platform-express', 'platform-fastify'].map((name) => `@nestjs/${name}@${major}`);

/** Git installs what is committed, not the working tree. */
const SOURCES = {
  tarballs: () => filesIn('packed'),
  git: () => [`muster-agent@git+${pathToFileURL(repositoryFile('')).href.replace(/\/$/, '')}`],
};

// npm builds a git URL anew for each installation, which takes minutes: both Nodes run the one made by Node 20.
describe.each([
  { source: 'tarballs', majors: [24], build: compile },
  { source: 'git', majors: [20, 24], build: compileAsOfOld },
] as const)('installed from $source', ({ source, majors, build }) => {
  const user = project(source).on(node(majors[0]));
  beforeAll(async () => {
    await user.install(...SOURCES[source](), ...nestPackages(11), NODE_TYPES);
    user.write('billing.ts', NEST);
    await build(user, '--skipLibCheck', 'billing.ts');
  }, MS_MAX);

  test.each(majors)(
    'on Node %d a cluster starts and the examples of the README work',
    async (major) => {
      const own = await InstalledCluster.start(user.on(node(major)));
      try {
        expect(await own.serve(user.on(node(major)), 'billing.js')).toEqual(served());
      } finally {
        await own.up.stop('SIGINT');
      }
    },
    MS_MAX,
  );
});

let cluster: InstalledCluster;
const plain = project('tarballs-20');

describe('with a cluster from tarballs on Node 20', () => {
  beforeAll(async () => {
    cluster = await InstalledCluster.start(await plain.on(node(20)).install(...SOURCES.tarballs(), NODE_TYPES));
    plain.write('billing.mjs', PLAIN);
    plain.write('billing.cjs', PLAIN.replaceAll(/import (.*) from (.*);/g, 'const $1 = require($2);'));
  }, MS_MAX);
  afterAll(() => cluster?.up.stop('SIGINT'), MS_MAX);

  test('what it prints names commands that work where it is installed', () => {
    expect(cluster.up.output()).toContain('npx --no-install muster');
    expect(cluster.up.output()).not.toMatch(/npm start|npm run muster|npx muster/);
  });

  test('the gateway serves the web page', async () => {
    const page = await fetch(`${cluster.gatewayUrl}/ui/`);
    expect([page.status, await page.text()]).toEqual([200, expect.stringMatching(/<html/)]);
  });

  describe('without a framework', () => {
    withoutFramework();
  });
  describe.each([11, 12])('NestJS %d', (nest) => {
    withNest(nest);
  });
  test(
    'a project with NestJS 10 installs the agent, and joins through the preload',
    async () => {
      const user = await project('nest-10').install(...nestPackages(10));
      await user.run('npm', 'install', '--prefer-offline', '--no-audit', ...agentTarball());
      user.write(
        'main.cjs',
        `class App {} require('@nestjs/common').Module({})(App);
        require('@nestjs/core').NestFactory.create(App).then((app) => app.listen(0, '127.0.0.1'));`,
      );
      const env = { MUSTER_URL: cluster.gatewayUrl, NODE_OPTIONS: '--require muster-agent/register' };
      const service = user.start('node', ['main.cjs'], env);
      try {
        await waitFor(service, 'it to join', () => service.output().includes(' joined '));
        expect(service.output()).toContain('(NestJS, express)');
      } finally {
        await service.stop('SIGKILL');
      }
    },
    MS_MAX,
  );
  describe('one line says what to change', () => {
    mistakes();
  });
});

function withoutFramework(): void {
  test.concurrent.each([20, 22, 24].flatMap((major) => ['cjs', 'mjs'].map((kind) => [major, kind] as const)))(
    'a service on Node %d joins, is called and leaves (%s)',
    async (major, kind) => expect(await cluster.serve(plain.on(node(major)), `billing.${kind}`)).toEqual(served()),
    MS_MAX,
  );

  test.concurrent.each([
    ['esbuild', 'out.cjs'],
    ['esbuild', 'out.mjs'],
    ['webpack', 'out.cjs'],
  ] as const)(
    'bundled by %s as %s, it keeps its worker thread',
    async (bundler, file) => {
      const to = project(`plain-${bundler}`).on(node(20));
      await BUNDLERS[bundler](plain, 'billing.mjs', to, file);
      expect(await cluster.serve(to, file)).toEqual(served());
    },
    MS_MAX,
  );

  test.concurrent.each([
    ['old', compileAsOfOld, 'old.ts'],
    ['new', compile, 'new.mts'],
  ] as const)(
    'the types are complete under the %s module resolution',
    async (_name, check, file) => {
      plain.write(
        file,
        `${PLAIN}
        import { connect } from 'muster-agent/client';
        import type { MemberStatus } from 'muster-agent/contracts';
        export const status: Promise<MemberStatus> = connect().service('a').pick().then((one) => one.status);
        // @ts-expect-error
        agent.operation('yes');`,
      );
      expect(await check(plain, '--noEmit', file)).toBe('');
    },
    MS_MAX,
  );
}

function withNest(nest: number): void {
  const user = project(`nest-${nest}`);
  const files = ['express.cts', 'express.mts', 'fastify.cts', 'fastify.mts'];
  beforeAll(async () => {
    await user.install(...agentTarball(), ...nestPackages(nest), NODE_TYPES);
    for (const file of files) user.write(file, file.startsWith('express') ? NEST : NEST_ON_FASTIFY);
    await compile(user, '--skipLibCheck', ...files);
  }, MS_MAX);

  test.concurrent.each([20, 24].flatMap((major) => files.map((file) => [file.replace(/ts$/, 'js'), major] as const)))(
    '%s on Node %d joins, is called and leaves',
    async (file, major) => {
      const printed = await cluster.serve(user.on(node(major)), file);
      expect(printed).toEqual(served());
      expect(printed.service.includes('[muster] left the cluster')).toBe(file.startsWith('fastify'));
    },
    MS_MAX,
  );

  test.concurrent.each(['esbuild', 'webpack'] as const)(
    'bundled by %s, it keeps its worker thread',
    async (bundler) => {
      const to = project(`nest-${nest}-${bundler}`);
      await BUNDLERS[bundler](user, 'express.cjs', to, 'out.cjs');
      expect(await cluster.serve(to, 'out.cjs')).toEqual(served());
    },
    MS_MAX,
  );
}

function mistakes(): void {
  test('on an old Node', async () => {
    await expect(plain.on(node(18)).run('node', 'billing.mjs')).rejects.toThrow(
      /needs Node 20 or later; this is Node 18/,
    );
  });

  test('without NestJS for AgentModule', async () => {
    await expect(plain.run('node', '--eval', "require('muster-agent').AgentModule.forRoot({})")).rejects.toThrow(
      'Error: AgentModule needs NestJS 11 or 12: install',
    );
  });

  test('with a gateway in place of the coordinators', async () => {
    const options = JSON.stringify({ service: 'lost', coordinators: [cluster.gatewayUrl] });
    const lost = plain.start('node', ['--eval', `new (require('muster-agent').Agent)(${options}).start()`]);
    await waitFor(lost, 'a warning about the address', () => lost.output().includes('takes no agents'));
    await lost.stop('SIGKILL');
    expect(lost.output()).toMatch(/list the coordinators themselves .* not a gateway/);
  });
}
