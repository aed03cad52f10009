/** The section `podFacts`. */
import { z } from 'zod';

const namespace = z.string().regex(/^[a-z\d](?:[a-z\d-]{0,61}[a-z\d])?$/, 'must be the name of a Kubernetes namespace');

export const podFacts = z
  .strictObject({
    namespaces: z.array(namespace).max(100).default([]).meta({
      doc: 'The namespaces in which coordinators [ask Kubernetes](../guides/crashes.md#what-kubernetes-knows) why a member has ended, separated by commas. They need the right to get pods there.',
      defaultDoc: 'none',
    }),
    apiHost: z.string().default('').meta({
      doc: "The host of Kubernetes' API server: `$(KUBERNETES_SERVICE_HOST)` in a pod's `env`, or `kubernetes.default.svc`.",
      defaultDoc: 'none',
    }),
    apiPort: z.int().min(1).max(65_535).default(443).meta({
      doc: 'Its HTTPS port.',
      range: '1 to 65535',
    }),
    serviceAccountDir: z.string().min(1).default('/var/run/secrets/kubernetes.io/serviceaccount').meta({
      doc: 'The folder with the files `token` and `ca.crt`. Both may change while the coordinator runs.',
    }),
  })
  .refine(({ namespaces, apiHost }) => namespaces.length === 0 || apiHost !== '', {
    path: ['apiHost'],
    error: 'must be set with podFacts.namespaces, such as to kubernetes.default.svc',
  });

export type PodFactsSettings = z.output<typeof podFacts>;
