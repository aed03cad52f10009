/** The manifests in `kubernetes/`: valid for Kubernetes, consistent in themselves, and understood by the services. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Deployment } from 'kubernetes-types/apps/v1.js';
import { parse, parseAllDocuments } from 'yaml';
import { repositoryFile } from './repository.js';

interface Resource extends Pick<Deployment, 'metadata' | 'spec'> {
  readonly apiVersion: string;
  readonly kind: string;
}

const read = (path: string): string => readFileSync(repositoryFile(path), 'utf8');

function resourcesIn(path: string): Resource[] {
  if (path.endsWith('.yaml')) return parseAllDocuments(read(path)).map((document) => document.toJS() as Resource);
  const { resources } = parse(read(join(path, 'kustomization.yaml'))) as { readonly resources: readonly string[] };
  return resources.flatMap((resource) => resourcesIn(join(path, resource)));
}

const resources = resourcesIn('kubernetes/example');

/** The package `kubernetes-types` holds the OpenAPI schemas of Kubernetes as types, so the compiler is the validator. */
function schemaErrors(all: readonly Pick<Resource, 'apiVersion' | 'kind'>[]): string[] {
  const folder = mkdtempSync(join(tmpdir(), 'muster-kubernetes-'));
  try {
    const lines = all.map((one) => {
      const group = one.apiVersion === 'v1' ? 'core/v1' : one.apiVersion;
      return `(${JSON.stringify(one)}) satisfies import('./schemas/${group}.js').${one.kind};`;
    });
    symlinkSync(repositoryFile('node_modules/kubernetes-types'), join(folder, 'schemas'));
    writeFileSync(join(folder, 'resources.ts'), lines.join('\n'));
    const tsc = [repositoryFile('node_modules/ts7/bin/tsc'), '--noEmit', '--strict', '--skipLibCheck', '--lib', 'es5'];
    const { stdout } = spawnSync(process.execPath, [...tsc, 'resources.ts'], { cwd: folder, encoding: 'utf8' });
    return stdout.split('\n').filter((line) => line.includes('error TS'));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

test('every resource fits its schema, by a check that finds a misspelt, a mistyped and a missing field', () => {
  const mistakes = [{ port: 1, tragetPort: 1 }, { port: '1' }, {}].map((port) => ({
    apiVersion: 'v1',
    kind: 'Service',
    spec: { ports: [port] },
  }));
  expect(schemaErrors([...resources, ...mistakes])).toEqual([
    expect.stringContaining('tragetPort'),
    expect.stringContaining("'string' is not assignable to type 'number'"),
    expect.stringContaining("'port' is missing"),
  ]);
});

describe.each(['muster-coordinator', 'muster-gateway', 'hello'])('%s', (name) => {
  const [workload, ...others] = resources.filter(({ metadata }) => metadata?.name === name);
  const pod = workload?.spec?.template;
  const env = pod?.spec?.containers[0]?.env ?? [];

  test('is selected by its disruption budget and its Service', () => {
    expect(others.map(({ kind }) => kind)).toContain('PodDisruptionBudget');
    for (const { spec } of others) expect(spec?.selector.matchLabels ?? spec?.selector).toEqual(pod?.metadata?.labels);
  });

  test('sets only variables that exist, and needs only secrets that the manual creates', () => {
    const variables = env.map((one) => one.name).filter((variable) => variable.startsWith('MUSTER_'));
    expect(variables).toContain('MUSTER_NODE_ID');
    expect(
      variables.filter((variable) => !read('docs/reference/configuration.md').includes(`\`${variable}\``)),
    ).toEqual([]);
    const secrets = [
      ...env.flatMap(({ valueFrom }) => valueFrom?.secretKeyRef ?? []),
      ...(pod?.spec?.volumes ?? []).flatMap(({ secret }) => secret?.items ?? []),
    ];
    expect(secrets.filter(({ key }) => !read('docs/operating/kubernetes.md').includes(`secrets/${key}`))).toEqual([]);
  });
});
