/**
 * The sections that several services share, each with its hard limits and its documentation.
 *
 * A limit here is where a value stops making sense; what is sensible is written in `range`.
 */
import { resolve } from 'node:path';
import { brokersIn } from '@muster/base';
import { z } from 'zod';
import { access, accounts } from './access-section.js';
import { cluster } from './cluster-section.js';
import { gossip } from './gossip-section.js';
import { kafka } from './kafka-section.js';
import { tls } from './tls-section.js';

const NODE_ID = /^[A-Za-z0-9][A-Za-z0-9._-]{0,127}$/;
const NO_LOGIN = 'must have no log-in: set kafka.username and kafka.password';
const WHERE_TO = 'must be "embedded:<path of a socket>" or "kafka://host:port,host:port"';

const hasKafkaLogin = (url: string): boolean => /^(kafka:\/\/|(?!embedded:|\w+:\/\/)).*@/s.test(url);
const isEmbeddedUrl = (url: string): boolean => url.startsWith('embedded:') && url.length > 'embedded:'.length;
/**
 * `KAFKA_BROKERS` holds a bare list, as it does for other tools; a socket is named by its absolute path, whoever opens
 * it.
 */
function plainUrl(value: unknown): unknown {
  if (typeof value !== 'string') return value;
  if (isEmbeddedUrl(value)) return `embedded:${resolve(value.slice('embedded:'.length))}`;
  const brokers = brokersIn(value) ?? brokersIn(`kafka://${value}`);
  return brokers === null ? value : `kafka://${brokers.join()}`;
}

const node = z.strictObject({
  id: z
    .string()
    .regex(NODE_ID, 'must be 1-128 letters, digits, ".", "_" or "-", starting with a letter or digit')
    .optional()
    .meta({
      doc: 'Unique name of this member, the same after every restart. Required if several coordinators run on one host.',
      defaultDoc:
        '`<service>-<host name>`; further processes of the service on the host append the lowest free of `-2`, `-3`, …',
    }),
  zone: z
    .string()
    .min(1)
    .max(64)
    .default('default')
    .meta({ doc: 'Failure domain: members of one zone may fail together.', range: '1 to 64 characters' }),
  zoneFile: z.string().min(1).optional().meta({
    doc: 'File that contains the zone, such as the one that [`muster zone`](../operating/zones.md) writes. Read at the start, unless `node.zone` is set.',
  }),
  tags: z
    .record(z.string().min(1).max(64), z.string().max(256))
    .refine((tags) => Object.keys(tags).length <= 32, 'must be at most 32 tags')
    .default({})
    .meta({
      doc: 'Labels that other members and tools can see, written `key=value,key=value` in the environment.',
      range: 'at most 32',
    }),
  dataDir: z
    .string()
    .min(1)
    .default('.muster/data')
    .meta({ doc: 'Folder for data that must survive a restart. Created if it is missing.' }),
  advertiseHost: z
    .string()
    .regex(/^[A-Za-z0-9._:[\]-]+$/, 'must be a host name or an IP address, without scheme and port')
    .optional()
    .meta({
      doc: 'Host name or address under which others reach this member.',
      defaultDoc: '`127.0.0.1` when `http.host` is a loopback address, else the host name',
    }),
  advertiseScheme: z.enum(['http', 'https']).optional().meta({
    doc: 'Scheme of the address that this member announces. `muster server` sets `http` when it takes both, so that callers without its authority keep working.',
    defaultDoc: '`https` with `tls.certFile`, else `http`',
    range: 'http, https',
  }),
  probePort: z.int().min(0).max(65_535).default(0).meta({
    doc: 'Port on which this member answers probes; 0 takes any free one. Fix it where a [firewall](../operating/production.md#firewalls) or a mesh has to name it. If it is taken, the member warns and takes a free one.',
    range: '0 to 65535',
  }),
});

const bus = z.strictObject({
  url: z
    .preprocess(
      plainUrl,
      z
        .string()
        .refine((url) => !hasKafkaLogin(url), { error: NO_LOGIN, abort: true })
        .refine((url) => brokersIn(url) !== null || isEmbeddedUrl(url), WHERE_TO),
    )
    .prefault('embedded:.muster/bus.sock')
    .meta({
      doc: 'The message bus: `kafka://host:port,host:port`, or `embedded:<path of a socket>` for the bus that `muster bus` serves on one machine. `KAFKA_BROKERS` takes a bare `host:port` list.',
      env: 'KAFKA_BROKERS',
    }),
  requestTimeoutMs: z.int().min(100).max(300_000).default(10_000).meta({
    doc: 'How long one request to the bus may take.',
    unit: 'ms',
    range: '100 to 300000',
    raising: 'Slow brokers are waited for; a dead one is noticed later.',
  }),
});

const heartbeat = z.strictObject({
  intervalMs: z.int().min(10).max(60_000).default(1000).meta({
    doc: 'Time between two heartbeats of a member.',
    unit: 'ms',
    range: '10 to 60000',
    raising: 'Less traffic; failures are noticed later.',
  }),
});

const failure = z.strictObject({
  timeoutMs: z.int().min(100).max(600_000).default(15_000).meta({
    doc: 'Longest silence before a member is DOWN, whatever else is known. More than three beat intervals.',
    unit: 'ms',
    range: '100 to 600000, sensible 10000 to 30000',
    raising: 'Longer pauses are tolerated; a dead member stays in the view longer.',
  }),
  preset: z.enum(['local', 'lan', 'wan']).default('lan').meta({
    doc: 'How much network delay detection tolerates: `local` for one machine, `lan` for one site, `wan` for members far apart.',
    range: 'local, lan, wan',
  }),
});

const hung = z.strictObject({
  timeoutMs: z.int().min(1000).max(3_600_000).default(60_000).meta({
    doc: 'How long the main loop of a member may be blocked, while its process answers, before it is DOWN. Its traffic stops much earlier.',
    unit: 'ms',
    range: '1000 to 3600000',
    raising: 'Longer freezes are tolerated.',
  }),
});

const brake = z.strictObject({
  fraction: z.number().min(0.01).max(1).default(0.3).meta({
    doc: 'If more than this share of a zone or of the cluster (and at least two members) falls silent at once, none of them is declared DOWN for silence. 1 turns the brake off.',
    unit: 'ratio',
    range: '0.01 to 1',
    raising: 'More members may be removed at once.',
  }),
  holdMs: z.int().min(1000).max(3_600_000).default(60_000).meta({
    doc: 'How long the brake protects the same silent members while others are healthy. After that they are removed one by one.',
    unit: 'ms',
    range: '1000 to 3600000',
    raising: 'Outages of a whole zone are left alone for longer.',
  }),
});

const flap = z.strictObject({
  halfLifeMs: z.int().min(1000).max(86_400_000).default(60_000).meta({
    doc: 'Half-life of the penalty that a member gets for each failure.',
    unit: 'ms',
    range: '1000 to 86400000',
    raising: 'Members that flap stay without traffic for longer.',
  }),
  suppress: z.number().min(0.5).max(100).default(1.5).meta({
    doc: 'Penalty (recent failures, decayed by `flap.halfLifeMs`) above which a member is damped: it stays a member and gets no traffic.',
    unit: 'failures',
    range: '0.5 to 100',
    raising: 'More flapping is tolerated.',
  }),
  reuse: z.number().min(0.1).max(100).default(0.75).meta({
    doc: 'Penalty below which a damped member is trusted again. Less than `flap.suppress`.',
    unit: 'failures',
    range: '0.1 to 100',
    raising: 'Damped members come back sooner.',
  }),
});

const reap = z.strictObject({
  afterMs: z.int().min(1000).max(31_536_000_000).default(86_400_000).meta({
    doc: 'Time after which a member that is DOWN or LEFT is forgotten.',
    unit: 'ms',
    range: '1000 to 31536000000',
    raising: 'Old members are listed for longer.',
  }),
  replacedAfterMs: z.int().min(1000).max(31_536_000_000).default(600_000).meta({
    doc: 'Time after which a replaced member is forgotten. It counts as replaced when its service has as many HEALTHY members as before. From version 3, a member that has LEFT needs only one, unless `reap.afterMs` was changed. Has no effect unless it is below `reap.afterMs`. Needs version 2 of the agreed state.',
    unit: 'ms',
    range: '1000 to 31536000000',
    raising: 'Replaced members need attention for longer.',
  }),
});

const phi = z.strictObject({
  threshold: z.number().min(1).max(100).default(8).meta({
    doc: 'Suspicion at which a silent member is SUSPECT: 8 means that one such silence in 100 million is harmless.',
    range: '1 to 100, sensible 6 to 10',
    raising: 'Fewer false suspicions; real failures are suspected later.',
  }),
});

const stabilisation = z.strictObject({
  periodMs: z.int().min(0).max(3_600_000).default(30_000).meta({
    doc: 'How long a member that returns is watched before it is HEALTHY again. 0 trusts it at once.',
    unit: 'ms',
    range: '0 to 3600000',
    raising: 'Members that flap cause less harm; good ones serve later.',
  }),
});

const raft = z.strictObject({
  expect: z.int().min(1).max(7).optional().meta({
    doc: 'Number of coordinators that must see each other to form the group; odd. Not used once the group is formed.',
    unit: 'count',
    range: '1 to 7, sensible 3 or 5',
    defaultDoc: 'the number of `cluster.coordinators`',
  }),
  host: z.string().min(1).default('::').meta({ doc: 'Address on which the Raft port listens, as in `http.host`.' }),
  port: z
    .int()
    .min(0)
    .max(65_535)
    .default(7081)
    .meta({ doc: 'Port for the other coordinators; 0 takes any free one.', range: '0 to 65535' }),
  heartbeatMs: z.int().min(10).max(5000).default(50).meta({
    doc: 'Time between two heartbeats of the leader. While nothing is being decided it is doubled, up to a fifth of `raft.electionTimeoutMs`.',
    unit: 'ms',
    range: '10 to 5000',
    raising: 'Less traffic; `raft.electionTimeoutMs` has to rise as well.',
  }),
  electionTimeoutMs: z.int().min(50).max(60_000).default(500).meta({
    doc: 'Time without a message from the leader before an election starts; the actual wait is random, up to twice this. At least five heartbeats.',
    unit: 'ms',
    range: '50 to 60000, sensible 500 to 5000',
    raising: 'Slow networks and disks cause fewer elections; a dead leader is replaced later.',
  }),
  tlsCaFile: z.string().min(1).optional().meta({
    doc: 'PEM file of the CA that signed the certificates of all coordinators. Together with `raft.tlsCertFile` and `raft.tlsKeyFile` it enables mutual TLS between coordinators. Without them the three files of `tls` are used, if all are set. Reloaded when they change.',
  }),
  tlsCertFile: z
    .string()
    .min(1)
    .optional()
    .meta({ doc: 'PEM file of the certificate of this coordinator, which names its node id.' }),
  tlsKeyFile: z.string().min(1).optional().meta({ doc: 'PEM file of the key of this coordinator.' }),
  tlsAllowPlain: z.boolean().optional().meta({
    doc: 'Whether the Raft port also talks to coordinators without TLS.',
    defaultDoc: '`tls.allowPlain`',
  }),
});

export const LOG_SETTING_LEVELS = ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'] as const;

const log = z.strictObject({
  level: z
    .enum(LOG_SETTING_LEVELS)
    .default('info')
    .meta({ doc: 'Lowest level that is logged.', range: LOG_SETTING_LEVELS.join(', ') }),
  format: z
    .enum(['json', 'pretty'])
    .default('json')
    .meta({ doc: '`json` for machines, `pretty` for a terminal.', range: 'json, pretty' }),
});

/** The HTTP section of a service; only the default port differs between services. */
export const httpSection = (defaultPort: number) =>
  z.strictObject({
    host: z.string().min(1).default('::').meta({
      doc: 'Address to listen on. `::` is every address, of IPv4 and of IPv6 where the machine has it; `0.0.0.0` is IPv4 only.',
    }),
    port: z
      .int()
      .min(0)
      .max(65_535)
      .default(defaultPort)
      .meta({ doc: 'Port to listen on; 0 takes any free one.', range: '0 to 65535' }),
    names: z
      .array(z.string().regex(/^[A-Za-z0-9._-]{1,253}$/, 'must be host names, without scheme and port'))
      .max(32)
      .default([])
      .meta({
        doc: 'Further host names under which this service is called without HTTPS. Under any other name it refuses reads without a credential, and changes from browsers. See [browsers](../operating/security.md#browsers).',
        range: 'at most 32',
      }),
    idleConnectionsMax: z.int().min(16).max(1_000_000).default(2048).meta({
      doc: 'Connections without a request under way, per thread. Beyond it, each new connection closes the one that has been idle longest. Lanes and streams do not count.',
      unit: 'count',
      range: '16 to 1000000',
      raising: 'More clients keep their connection between requests; more memory and open files.',
    }),
  });

export const sections = {
  access,
  accounts,
  cluster,
  node,
  bus,
  kafka,
  heartbeat,
  failure,
  hung,
  brake,
  flap,
  reap,
  phi,
  gossip,
  stabilisation,
  raft,
  tls,
  log,
} as const;
