/** The lines that the chart prints for a service. `npm run drill:kubernetes -- outlier` runs them. */
import { agentPatchIn, output } from '@muster/test-cluster';
import { parse } from 'yaml';
import { schemaErrors } from '../testing/kubernetes-schemas.js';
import { repositoryFile } from './repository.js';

test('the printed patch is a valid pod, which finds the image, token and coordinators of its release', async () => {
  const values = ['--set', 'image.repository=acme/muster,image.tag=v7,image.pullSecrets={acme}'];
  const command = ['install', 'watch', repositoryFile('kubernetes/chart'), '-n', 'ops', '--dry-run=client', ...values];
  const patch = agentPatchIn((await output('helm', command)).split('\nNOTES:')[1] ?? '', 'billing');
  const { template } = parse(patch).spec;
  const deployment = {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'billing' },
    spec: { selector: {}, template },
  };
  expect(schemaErrors([deployment])).toEqual([]);
  expect(template.spec).toMatchObject({
    imagePullSecrets: [{ name: 'acme' }],
    initContainers: [{ image: 'acme/muster:v7' }],
    containers: [{ name: 'billing' }],
  });
  for (const label of ['pod-template-hash', 'controller-revision-hash'])
    expect(template.spec.containers[0].env).toContainEqual({
      name: label.toUpperCase().replaceAll('-', '_'),
      valueFrom: { fieldRef: { fieldPath: `metadata.labels['${label}']` } },
    });
  expect(patch).toContain('name: watch, key: agent-token');
  expect(patch).toContain('http://watch-coordinator-2.watch-coordinator.ops:8081');
});
