/** Cluster-wide settings: its name, and its coordinators or backend. */
import { z } from 'zod';
import { urlText } from './url-text.js';

const coordinatorUrl = urlText().check(
  z.url({
    protocol: /^(dns\+)?https?$/,
    error: 'must be an http:// or https:// URL, or dns+http://name:port for all addresses of a name',
  }),
);

const fields = z.strictObject({
  name: z
    .string()
    .regex(/^[a-z0-9][a-z0-9-]{0,62}$/, 'must be 1-63 lower-case letters, digits or "-"')
    .default('muster')
    .meta({ doc: 'Name of the cluster, shown in its status and part of the id of every event.' }),
  coordinators: z
    .array(coordinatorUrl)
    .min(1, 'must name at least one coordinator')
    .max(16)
    .default(['http://127.0.0.1:8081'])
    .meta({
      doc: 'HTTP addresses of the coordinators: all of them, or some to start with. `dns+http://name:port` stands for every address that the name resolves to.',
      range: '1 to 16 URLs',
    }),
  secret: z.string().min(16, 'must be at least 16 characters').max(256).optional().meta({
    doc: 'Shared secret with which coordinators authenticate each other; required if there is more than one. Operators also use it to change the Raft group.',
    range: '16 to 256 characters',
  }),
  secretFile: z.string().min(1).optional().meta({
    doc: 'File that contains the secret instead, so that it can be [replaced](../operating/security.md#replace-the-secret-of-the-cluster) without downtime. One secret per line: the first is used, and all are accepted. Reloaded when it changes.',
  }),
  pin: z
    .string()
    .regex(/^[0-9a-f]{32}$/, 'must be the 32 digits after "~" in a token that `muster server` has printed')
    .optional()
    .meta({
      doc: 'Pins the [certificate authority of a server](../operating/tls.md): calls to coordinators then use TLS, and accept that authority. `muster server` sets it.',
      defaultDoc: 'the pin of `access.token`, if that has one',
    }),
  enabled: z.boolean().optional().meta({
    doc: 'If false, the gateway runs alone and keeps its members in `node.dataDir`. True has no effect beyond that of `cluster.backend`.',
    defaultDoc: 'whether there are coordinators or a backend',
  }),
  backend: z.enum(['redis', 'sqlite', 'file']).optional().meta({
    doc: 'Where gateways keep the members when there are no coordinators: `redis` for production, `sqlite` for one host or a shared file system that locks, `file` for development. Not used where `cluster.coordinators` is set. See [without coordinators](../guides/without-coordinators.md).',
    range: 'redis, sqlite, file',
  }),
  statePath: z.string().min(1).optional().meta({
    doc: 'The file of `cluster.backend: sqlite`, or the folder of `file`; the same at all gateways.',
    defaultDoc: '`cluster.db` or `cluster` in `node.dataDir`',
  }),
  hostname: z.string().min(1).optional().meta({
    doc: 'Alias of `node.advertiseHost`, which takes precedence. `auto` means unset.',
  }),
  nodeId: z.string().min(1).optional().meta({
    doc: 'Alias of `node.id`, which takes precedence. `auto` means unset.',
  }),
  heartbeatIntervalMs: z.int().min(50).max(600_000).default(10_000).meta({
    doc: 'Time between two beats of a gateway in the shared backend.',
    unit: 'ms',
    range: '50 to 600000',
    raising: 'Less writing; other gateways learn later what this one hears.',
  }),
  nodeTimeoutMs: z.int().min(200).max(3_600_000).default(30_000).meta({
    doc: 'Silence after which a gateway is inactive, and a member DOWN, where `cluster.backend` is used. At least two beats.',
    unit: 'ms',
    range: '200 to 3600000',
    raising: 'Longer pauses are tolerated; dead members are listed as live for longer.',
  }),
  'redis.host': z.string().min(1).default('127.0.0.1').meta({
    doc: 'Redis of `cluster.backend`, where `redis.url` names none.',
  }),
  'redis.port': z.int().min(1).max(65_535).default(6379).meta({ doc: 'Its port.', range: '1 to 65535' }),
  'redis.db': z.int().min(0).max(65_535).default(0).meta({ doc: 'Its database.', range: '0 to 65535' }),
  'redis.password': z.string().min(1).optional().meta({ doc: 'Its password.' }),
});

export const cluster = fields.superRefine(({ secret, secretFile }, context) => {
  if (secret !== undefined && secretFile !== undefined)
    context.addIssue({
      code: 'custom',
      path: ['secretFile'],
      message: 'must be left out when cluster.secret is set, or the other way round',
    });
});
