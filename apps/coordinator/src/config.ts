/** Settings of the coordinator: sections that it shares with others, and its own. */
import { accessModeOf, httpSection, sections } from '@muster/config';
import { HEARTBEATS_TOPIC, nodeIdSchema } from '@muster/contracts';
import { isLoopback } from '@muster/service-host';
import { z } from 'zod';
import { groups } from './consumer-groups/settings.js';
import { leases } from './leases/settings.js';
import { problems } from './problems/settings.js';
import { notify } from './receivers/settings.js';
import { podFacts } from './reports/settings.js';

const joining = z.strictObject({
  beats: z.int().min(1).max(100).default(3).meta({
    doc: 'Consecutive heartbeats after which a new node is HEALTHY.',
    unit: 'count',
    range: '1 to 100',
    raising: 'New members serve later.',
  }),
});

const coordinator = z.strictObject({
  membersMax: z.int().min(1).max(100_000).default(10_000).meta({
    doc: 'Maximum number of members; heartbeats of further nodes are refused and counted.',
    unit: 'count',
    range: '1 to 100000',
    raising: 'More memory.',
  }),
  companion: nodeIdSchema.optional().meta({
    doc: 'Node id of a process that always starts and ends together with the only coordinator. Their restart is then one problem. `muster server` sets it to its gateway.',
  }),
  membersFile: z.string().min(1).optional().meta({
    doc: 'YAML file of [checked members](../guides/checked-members.md), reloaded when it changes. Give all coordinators the same: that of the leader counts.',
  }),
  watchersMax: z.int().min(1).max(10_000).default(1000).meta({
    doc: 'Maximum number of open event streams; further ones are refused.',
    unit: 'count',
    range: '1 to 10000',
    raising: 'More memory and traffic.',
  }),
  lanesMax: z.int().min(1).max(100_000).default(10_000).meta({
    doc: 'Maximum number of direct lanes; further agents are refused and use another coordinator.',
    unit: 'count',
    range: '1 to 100000',
    raising: 'More memory and open files.',
  }),
  beatFormat: z.enum(['json', 'compact']).default('json').meta({
    doc: 'Format in which agents are asked to send heartbeats over the bus; both are always read. `compact` saves bytes and CPU time, but other readers of the topic must understand it. It applies once all coordinators have it, and after an upgrade only once `muster raft upgrade` has run.',
  }),
  beatPartitions: z.int().min(1).max(256).default(HEARTBEATS_TOPIC.partitionCount).meta({
    doc: 'Partitions with which the heartbeats topic is created; an existing topic keeps its own. `muster up` takes 1.',
    unit: 'count',
    range: '1 to 256',
    raising: 'A failed broker affects fewer members. Every coordinator sends its own heartbeat through each partition.',
  }),
  stateBytesMax: z
    .int()
    .min(1024 * 1024)
    .max(400 * 1024 * 1024)
    .default(32 * 1024 * 1024)
    .meta({
      doc: 'Largest saved state that can be restored; 1000 members are about 1 MB.',
      unit: 'bytes',
      range: '1048576 to 419430400',
      raising:
        'Every coordinator needs more memory during a restore. One that runs out crashes, and does so again at each restart.',
    }),
  snapshotEntries: z.int().min(10).max(1_000_000).default(2000).meta({
    doc: 'Log entries after which a snapshot is taken and the log is compacted.',
    unit: 'count',
    range: '10 to 1000000',
    raising: 'Fewer writes of the whole state; a restart replays more.',
  }),
});

const sectionsOfCoordinator = z.strictObject({
  access: sections.access,
  cluster: sections.cluster,
  node: sections.node,
  bus: sections.bus,
  kafka: sections.kafka,
  http: httpSection(8081),
  heartbeat: sections.heartbeat,
  failure: sections.failure,
  hung: sections.hung,
  brake: sections.brake,
  flap: sections.flap,
  reap: sections.reap,
  phi: sections.phi,
  gossip: sections.gossip,
  stabilisation: sections.stabilisation,
  raft: sections.raft,
  joining,
  coordinator,
  groups,
  problems,
  notify,
  podFacts,
  leases,
  tls: sections.tls,
  log: sections.log,
});

type Sections = z.output<typeof sectionsOfCoordinator>;

export const coordinatorSchema = sectionsOfCoordinator.superRefine((config, context) => {
  for (const { path, message } of groupProblems(config)) context.addIssue({ code: 'custom', path, message });
});
export type CoordinatorConfig = z.output<typeof coordinatorSchema>;

const TLS = ['tlsCaFile', 'tlsCertFile', 'tlsKeyFile'] as const;

/** Checks across settings: rejects a group that would never form, or that anybody could join. */
function groupProblems({ cluster, raft }: Sections): { path: string[]; message: string }[] {
  const problems: { path: string[]; message: string }[] = [];
  const isByName = cluster.coordinators.some((url) => url.startsWith('dns+'));
  const expect = raft.expect ?? cluster.coordinators.length;
  if (isByName && raft.expect === undefined)
    problems.push({
      path: ['raft', 'expect'],
      message:
        'must be set when cluster.coordinators holds a dns+ name: each coordinator would found a group of its own while it sees no other',
    });
  if ((expect > 1 || isByName) && (cluster.secret ?? cluster.secretFile) === undefined)
    problems.push({
      path: ['cluster', 'secret'],
      message: `must be set, the same everywhere, for a group of ${expect} coordinators`,
    });
  const given = TLS.filter((name) => raft[name] !== undefined);
  for (const name of TLS)
    if (given.length > 0 && raft[name] === undefined)
      problems.push({
        path: ['raft', name],
        message: `must be set as well: ${given.map((it) => `raft.${it}`).join(' and ')} alone is of no use`,
      });
  return problems;
}

/** Whether anybody who reaches this coordinator from another machine can change members. */
export const isExposed = (config: CoordinatorConfig): boolean =>
  accessModeOf(config) === 'open' && !isLoopback(config.http.host);
