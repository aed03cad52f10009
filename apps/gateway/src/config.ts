/** Every setting of the gateway: what is accepted, what is the default, what it does. */
import { httpSection, sections, urlText } from '@muster/config';
import { problemOfRedisUrl } from '@muster/shared-store';
import { z } from 'zod';
import { discovery } from './discovery/settings.js';
import { oidc, sessions } from './sign-in/settings.js';

export const GATEWAY_PORT_DEFAULT = 8080;

const gateway = z.strictObject({
  quorumDoubtMs: z.int().min(500).max(600_000).default(5000).meta({
    doc: 'Time without contact to any coordinator after which the gateway reports `hasQuorum: false`.',
    unit: 'ms',
    range: '500 to 600000',
    raising: 'Short outages do not show; long ones show later.',
  }),
  viewStaleMs: z.int().min(1000).max(3_600_000).default(30_000).meta({
    doc: 'Time without contact to any coordinator after which DOWN members are tried again as a last resort.',
    unit: 'ms',
    range: '1000 to 3600000',
    raising: 'The last view is trusted for longer.',
  }),
  watchSilenceMs: z.int().min(500).max(60_000).default(3000).meta({
    doc: 'Time without a message after which the stream from a coordinator is closed. A second coordinator is tried in parallel after 1300 ms.',
    unit: 'ms',
    range: '500 to 60000',
    raising: 'Busy coordinators are waited for; hung ones are left later.',
  }),
  watchersMax: z.int().min(0).max(100_000).default(1000).meta({
    doc: 'Readers of `/cluster/watch` at once.',
    unit: 'count',
    range: '0 to 100000',
    raising: 'More memory and more copies of each change.',
  }),
  cacheSaveMs: z.int().min(100).max(600_000).default(2000).meta({
    doc: 'Minimum time between two saves of the view for the next start. It is at least 2 ms per member.',
    unit: 'ms',
    range: '100 to 600000',
    raising: 'Less writing; a gateway starts with an older view.',
  }),
  routesFile: z.string().min(1).optional().meta({
    doc: 'YAML file with routes to your services, reloaded when it changes. See [gateway](../guides/gateway.md).',
  }),
  threads: z.int().min(0).max(64).default(1).meta({
    doc: 'Threads that proxy requests; 0 means one for each core. See [gateway](../guides/gateway.md#several-cores).',
    unit: 'count',
    range: '0 to 64',
    raising: 'More requests a second while cores are free; more memory.',
  }),
  connectTimeoutMs: z.int().min(50).max(60_000).default(1000).meta({
    doc: 'Longest wait for a connection to a member that shows no other sign of life, after which another one is tried. The lookup of its name does not count.',
    unit: 'ms',
    range: '50 to 60000',
    raising: 'Slow networks are waited for; lost hosts cost more.',
  }),
  headersTimeoutMs: z.int().min(500).max(600_000).default(60_000).meta({
    doc: 'Longest wait for the response headers.',
    unit: 'ms',
    range: '500 to 600000',
    raising: 'Slow queries are waited for.',
  }),
  doubtTimeoutMs: z.int().min(100).max(600_000).default(2000).meta({
    doc: 'Longest wait for response headers from a doubtful member: one that is silent under a brake, is a last resort, or has left several requests unanswered while the view is not current. Applies only if the request can be retried at another member.',
    unit: 'ms',
    range: '100 to 600000',
    raising: 'Slow answers are waited for; a frozen member costs more.',
  }),
  bodyTimeoutMs: z.int().min(500).max(3_600_000).default(60_000).meta({
    doc: 'Longest pause within the body of an answer or a request. Server-sent events may pause for `upgradeIdleMs`.',
    unit: 'ms',
    range: '500 to 3600000',
    raising: 'Slow streams live longer.',
  }),
  inflightMax: z.int().min(1).max(100_000).optional().meta({
    doc: 'Maximum number of proxied requests in flight; further ones get 503. One service can take nine tenths. If it is set, streams are not counted.',
    defaultDoc: '[what memory and open files allow](gateway.md#limits-of-requests-and-streams)',
    unit: 'count',
    range: '1 to 100000',
    raising: 'More memory and more load on members.',
  }),
  streamsMax: z.int().min(0).max(1_000_000).optional().meta({
    doc: 'Maximum number of event streams, long polls and other requests that last. One service can take nine tenths.',
    defaultDoc: 'what memory and open files allow',
    unit: 'count',
    range: '0 to 1000000',
    raising: 'More memory, and two more open files for each.',
  }),
  streamsPerConnection: z.int().min(1).max(10_000).default(1024).meta({
    doc: 'Requests and gRPC calls that one HTTP/2 connection may have open. Its caller waits with further ones.',
    unit: 'count',
    range: '1 to 10000',
    raising: 'One caller can hold more streams, and delay other callers for longer.',
  }),
  streamAfterMs: z.int().min(50).max(3_600_000).default(250).meta({
    doc: 'Time at a member after which a request counts as a stream. Server-sent events count as one at once.',
    unit: 'ms',
    range: '50 to 3600000',
    raising: '`connectionsPerMember` holds for slow requests too; long polls delay other requests.',
  }),
  queueTimeoutMs: z.int().min(50).max(600_000).default(15_000).meta({
    doc: 'Longest wait for one of the `connectionsPerMember`, after which the request gets 503, and for a busy member to accept a connection.',
    unit: 'ms',
    range: '50 to 600000',
    raising: 'Longer bursts pass; callers learn of an overload later.',
  }),
  upgradesMax: z.int().min(0).max(1_000_000).default(10_000).meta({
    doc: 'Maximum number of WebSockets and other upgraded connections; further ones get 503.',
    unit: 'count',
    range: '0 to 1000000',
    raising: 'More memory, and more open files: the system has a limit on them, too.',
  }),
  upgradeIdleMs: z.int().min(1000).max(86_400_000).default(3_600_000).meta({
    doc: 'Time without traffic in either direction after which a WebSocket or other upgraded connection is closed.',
    unit: 'ms',
    range: '1000 to 86400000',
    raising: 'Quiet connections stay open longer; abandoned ones cost memory.',
  }),
  upgradeDrainMs: z.int().min(0).max(6000).default(3000).meta({
    doc: 'How long upgraded connections may stay open when the gateway shuts down. WebSockets are then closed with code 1001.',
    unit: 'ms',
    range: '0 to 6000',
    raising: 'More of them end by themselves; a shutdown takes longer.',
  }),
  connectionsPerMember: z.int().min(1).max(10_000).optional().meta({
    doc: 'Requests at one member at once, streams not counted; further ones wait. It takes the place of the measured limit.',
    defaultDoc: 'no fixed limit',
    unit: 'count',
    range: '1 to 10000',
    raising: 'More parallel load on a member.',
  }),
});

const redis = z.strictObject({
  url: urlText()
    .regex(/^(rediss?:\/\/.+|sqlite:.+)$/, { error: 'must be "redis://host:port" or "sqlite:<file>"', abort: true })
    .superRefine((url, context) => {
      const problem = url.startsWith('sqlite:') ? null : problemOfRedisUrl(url);
      if (problem !== null) context.addIssue({ code: 'custom', message: problem });
    })
    .optional()
    .meta({
      doc: 'Where the last view is kept for the next start: `redis://host:port`, shared by all gateways, or `sqlite:<file>` for one machine.',
      env: 'REDIS_URL',
      defaultDoc: '`sqlite:<node.dataDir>/gateway-view.db`',
    }),
  sentinels: z
    .array(
      z
        .string()
        .regex(
          /^(\[[\da-fA-F:.]+\]|[^\s:/@?#[\]]+)(:\d{1,5})?$/,
          'must be host:port of a Sentinel, such as 10.0.0.1:26379',
        ),
    )
    .max(16)
    .default([])
    .meta({
      doc: 'Redis Sentinels, at port 26379 unless another is given. They name the server to use in place of the host in `redis.url`, for members, sessions and the last view. Not for `sessions.redis.host`, which is one server.',
      range: 'at most 16',
    }),
  name: z.string().min(1).max(200).default('mymaster').meta({ doc: 'Name by which Sentinels know the primary.' }),
  sentinelPassword: z.string().min(1).optional().meta({ doc: 'Password of the Sentinels themselves.' }),
});

export const gatewaySchema = z.strictObject({
  access: sections.access,
  cluster: sections.cluster,
  node: sections.node,
  bus: sections.bus,
  kafka: sections.kafka,
  http: httpSection(GATEWAY_PORT_DEFAULT),
  heartbeat: sections.heartbeat,
  gossip: sections.gossip,
  brake: sections.brake,
  flap: sections.flap,
  reap: sections.reap,
  stabilisation: sections.stabilisation,
  tls: sections.tls,
  log: sections.log,
  gateway,
  discovery,
  redis,
  sessions,
  accounts: sections.accounts,
  oidc,
});
export type GatewayConfig = z.output<typeof gatewaySchema>;
