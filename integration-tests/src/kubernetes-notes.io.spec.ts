/** The lines that the chart prints for a service. `npm run drill:kubernetes -- outlier` runs them. */
import { agentPatchIn, output } from '@muster/test-cluster';
import { parse } from 'yaml';
import { schemaErrors } from '../testing/kubernetes-schemas.js';
import { repositoryFile } from './repository.js';

async function readNotes(): Promise<string> {
  const values = ['--set', 'image.repository=acme/muster,image.tag=v7,image.pullSecrets={acme}'];
  const command = ['install', 'watch', repositoryFile('kubernetes/chart'), '-n', 'ops', '--dry-run=client', ...values];
  return (await output('helm', command)).split('\nNOTES:')[1] ?? '';
}

const deploymentWith = (template: unknown) => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'billing' },
  spec: { selector: {}, template },
});

test('the printed patch is a valid pod, which finds the image, token and coordinators of its release', async () => {
  const patch = agentPatchIn(await readNotes(), 'billing');
  const { template } = parse(patch).spec;
  expect(schemaErrors([deploymentWith(template)])).toEqual([]);
  expect(template.spec).toMatchObject({
    imagePullSecrets: [{ name: 'acme' }],
    initContainers: [{ image: 'acme/muster:v7' }],
    containers: [{ name: 'billing' }],
  });
  expect(template.spec.containers[0].env).not.toContainEqual(expect.objectContaining({ name: 'NODE_OPTIONS' }));
  for (const label of ['pod-template-hash', 'controller-revision-hash'])
    expect(template.spec.containers[0].env).toContainEqual({
      name: label.toUpperCase().replaceAll('-', '_'),
      valueFrom: { fieldRef: { fieldPath: `metadata.labels['${label}']` } },
    });
  expect(patch).toContain('name: watch, key: agent-token');
  expect(patch).toContain('http://watch-coordinator-2.watch-coordinator.ops:8081');
});

test("the printed sidecar is a valid pod, in which the program exports to the sidecar's port", async () => {
  const notes = await readNotes();
  // The manual cuts each patch out of the notes by the indentation of its first line.
  expect([notes.match(/^spec:/gm)?.length, notes.match(/^ {2}spec:/gm)?.length]).toEqual([1, 1]);
  const patch = /^ {2}spec:\n(?: .*\n)+/m.exec(notes)?.[0].replaceAll('my-service', 'billing') ?? '';
  const { template } = parse(patch).spec;
  expect(schemaErrors([deploymentWith(template)])).toEqual([]);
  const [program, sidecar] = template.spec.containers;
  expect(program.env).toContainEqual({ name: 'OTEL_EXPORTER_OTLP_ENDPOINT', value: 'http://127.0.0.1:4318' });
  expect(sidecar.image).toBe('acme/muster:v7');
  expect(sidecar.args.join(' ')).toContain('muster run --spans --service billing --port 8000');
  expect(patch).toContain('name: watch, key: agent-token');
  expect(patch).toContain('http://watch-coordinator-2.watch-coordinator.ops:8081');
});
