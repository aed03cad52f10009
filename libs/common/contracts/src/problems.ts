/** Problems: what `GET /cluster/problems` answers, mutes, and what webhooks receive. See `docs/guides/notifications.md`. */
import { z } from 'zod';
import { operatorRequestSchema } from './coordinator-api.js';
import { nameFault } from './identity.js';
import { LEASE_NAME_LENGTH_MAX } from './leases.js';
import { silenceNoteSchema, silenceSchema } from './silences.js';

export const PROBLEM_KINDS = [
  'down',
  'lost',
  'damped',
  'failing',
  'too-few',
  'not-ready',
  'degraded',
  'back',
  'stuck',
  'overtaken',
  'zone',
  'silence',
  'kafka',
  'bus',
  'majority',
] as const;
export type ProblemKind = (typeof PROBLEM_KINDS)[number];

export const severitySchema = z.enum(['critical', 'warning']);
export type Severity = z.infer<typeof severitySchema>;

export const problemKeySchema = z
  .string()
  .max(1100)
  .regex(
    /^(service|dependency|group|job|script|check|host|zone|kafka|cluster)\/./,
    'must be such as service/billing, group/orders or zone/eu-1',
  );

const CLUSTER_PROBLEMS = ['bus', 'majority', 'silence', 'behind', 'restart', 'refused', 'shedding'];

/** Why no problem can ever have this key; null if one can. Groups and Kafkas may have any name. */
export function problemKeyFault(key: string): string | null {
  const [, kind, name = ''] = /^(\w+)\/(.*)$/s.exec(key) ?? [];
  if (kind === 'cluster' && !CLUSTER_PROBLEMS.includes(name))
    return `the problems of the cluster are ${CLUSTER_PROBLEMS.map((one) => `cluster/${one}`).join(', ')}`;
  if (kind === 'service' || kind === 'zone') return nameFault(kind, name);
  if (
    kind === 'dependency' &&
    !/^(?!127\.0\.0\.1:|\[::1\])[a-z\d_.:[\]-]+:\d+$|^\/|^dns$|^(?:topic|pattern):./.test(name)
  )
    return 'the key of a dependency is dependency/HOST:PORT, with the address as `muster services` shows it';
  if (kind !== 'job' && kind !== 'script') return null;
  const [, service, lease = ''] = /^([^/]*)\/(.+)$/s.exec(name) ?? [];
  if (service === undefined)
    return `the key of a ${kind} is ${kind}/SERVICE/NAME, such as ${kind === 'job' ? 'job/billing/invoices' : 'script/scripts/backup'}`;
  if (lease.length > LEASE_NAME_LENGTH_MAX)
    return `the name of a lease has at most ${LEASE_NAME_LENGTH_MAX} characters`;
  return nameFault('service', service);
}

export const problemCauseSchema = z.object({
  /**
   * `dependency`, `service`, `version`, `connection`, `group`, `check`, `host`, `zone`, `entry` or `external`; more may be added.
   * `muster`: Muster itself withholds requests or membership.
   * `unknown`: the evidence ends here, and names no cause.
   */
  kind: z.string(),
  /** `PostgreSQL at db:5432`, `billing`, `version 2.4.1 of billing`, `the connection from web to billing`. */
  name: z.string(),
  /** Of a dependency: `PostgreSQL`, `Kafka` and the like, or `Server` if that is not known. */
  product: z.string().optional(),
});
export type ProblemCause = z.infer<typeof problemCauseSchema>;

/** A service or consumer group that is affected by the cause of a problem, and so gets no separate problem. */
export const affectedSchema = z.object({
  /** The key that its own problem would have: `service/web` or `group/mailer`. */
  key: z.string(),
  name: z.string(),
  /** The next step towards the cause: the key of the problem, or that of an earlier entry. */
  through: z.string(),
  /** The evidence for that step: `48 of 50 calls fail`. May be empty. */
  evidence: z.string(),
  /** `62% of its requests fail`, `2 members crashed`. Empty if only its calls fail. */
  effect: z.string(),
  /** Its worst route and that route's error. May quote members. */
  detail: z.string().optional(),
  /** The severity that its own problem would have. Absent: it would have none. */
  severity: severitySchema.optional(),
});
export type Affected = z.infer<typeof affectedSchema>;

export const timelineEntrySchema = z.object({
  atUnixMs: z.int().min(0),
  /**
   * `deployment`, `pod`, `opened`, `changed`, `affected`, `improved`, `recovering`, `over`, `returned`, `merged`, `outlasting`,
   * `operator` for a silence or mute that begins or ends, or `accepted` for a slowdown that closes without having ended. More may be added.
   */
  kind: z.string(),
  /** Contains names, but no other text supplied by members. */
  text: z.string(),
});
export type TimelineEntry = z.infer<typeof timelineEntrySchema>;

/** One thing that is wrong with the cause of a problem. A new one is notified, whatever else is open. */
export const problemSymptomSchema = z.object({
  /**
   * Opaque. The same fault has the same id in every problem of that key, also after a release that moves lines.
   * An error that several routes share has the id of one of them.
   */
  id: z.string(),
  /** Opaque. A second id, which depends on the line of the error and not on its route. Absent: the same as `id`. */
  legacyId: z.string().optional(),
  /** `shop fails GET /checkout`. Contains names, but no other text supplied by members. */
  title: z.string(),
  /** Opaque. The routes, handlers and jobs that have failed with this error; 20 at most. */
  routeIds: z.array(z.string()).optional(),
});
export type ProblemSymptom = z.infer<typeof problemSymptomSchema>;

/** A link from the setting `notify.links`, filled in for one problem. */
export const teamLinkSchema = z.object({ name: z.string(), url: z.string() });
export type TeamLink = z.infer<typeof teamLinkSchema>;

/** The work that a problem has lost beyond the usual errors. A request that fails in several services counts once. */
export const lostWorkSchema = z.object({
  count: z.int().min(1),
  /** What most of it was: `request`, `message`, `attempt` of a consumer, `run` or `call`. More may be added. */
  unit: z.string(),
  /** An estimate, for the route and period with the most hurt clients. Absent: not known. */
  clients: z.int().min(1).optional(),
  /** From the first to the last lost work. Absent: not known. */
  durationMs: z.int().min(0).optional(),
  /** More may have been lost, as before a change of leader or while no member answered. Absent: false. */
  isPartial: z.literal(true).optional(),
});
export type LostWork = z.infer<typeof lostWorkSchema>;

export const problemSchema = z.object({
  /**
   * `service/billing`, `dependency/db:5432`, `group/orders`, `job/billing/invoices`, `script/scripts/backup`,
   * `check/database`, `host/node-3`, `zone/eu-1`, `kafka/main` or `cluster/…`.
   * One problem is open for a key at most.
   */
  key: z.string(),
  /** May change while the problem is open, like all fields below except the opening time. */
  kind: z.enum(PROBLEM_KINDS),
  severity: severitySchema,
  /** What has happened: `billing-2 has crashed`. Contains names, but no other text supplied by members. */
  title: z.string(),
  /** May quote members, such as the last error of a handler. */
  reason: z.string(),
  /** What to do. */
  advice: z.string(),
  service: z.string().optional(),
  group: z.string().optional(),
  kafka: z.string().optional(),
  zone: z.string().optional(),
  /** The first ten members that it is about, the worst first. */
  nodeIds: z.array(z.string()),
  memberCount: z.int().min(0),
  /** When the problem began. Together with the key, this identifies the problem. */
  openedAtUnixMs: z.int().min(0),
  /** When Muster saw that the trouble had ended; its texts then describe it at its worst. Absent while it lasts. */
  closedAtUnixMs: z.int().min(0).optional(),
  /** Only once it is closed. Absent: none was counted. */
  lostWork: lostWorkSchema.optional(),
  /** How long a closed problem lasted, without the time that Muster took to see its end. Absent: not known. */
  lastedMs: z.int().min(0).optional(),
  /** When the trouble was last seen: the end of `lastedMs`. Absent: not known. */
  endedAtUnixMs: z.int().min(0).optional(),
  /** Only with the kind `back`: the title that it had at its worst. */
  earlier: z.string().optional(),
  /** The key of the larger problem in which it was merged. */
  partOf: z.string().optional(),
  /** Absent for jobs, and for trouble that only limits what Muster sees. A stored problem may lack the fields from here on. */
  cause: problemCauseSchema.optional(),
  /**
   * What is wrong with the cause, which tells two faults of it apart: `unavailable`, `address`, `auth`, `overload`, `timeout`,
   * `schema`, `pool`, `local`, `disk`, `bug`, `starved`, `evicted`, `down`, `start`, `job`, `unconsumed`, `rejected`,
   * `no-traffic`, `caught-errors`, `writes-lost`, `dry-topic`, `dead-letters`,
   * `partitions-unheld`, `no-subscriber`, `withheld` or `other`.
   * Where Kubernetes reports it, `down` becomes `oom-killed` or `pod-evicted`.
   * A slowdown has `slow-` and where its time goes, such as `slow-target`. More may be added. Absent: not known.
   */
  fault: z.string().optional(),
  /**
   * A finer name for the fault, such as `unreachable`, `read-only` or `server-disk-full` where `fault` is `unavailable`.
   * More may be added. Absent: not known.
   */
  faultKind: z.string().optional(),
  /** Queries wait for a lock. The fault stays that of any server that does not answer. Absent: false. */
  isLocked: z.boolean().optional(),
  /** What users suffer, or that nobody is seen to: `40% of the requests of checkout fail.` */
  impact: z.string().optional(),
  /** 10 at most. Absent: none. */
  symptoms: z.array(problemSymptomSchema).optional(),
  /** The nearest first, 100 at most. Absent: none. */
  affected: z.array(affectedSchema).optional(),
  /** The keys of other addresses of its cause. A mute or maintenance of one applies. 20 at most. Absent: none. */
  aliases: z.array(z.string()).optional(),
  /** The keys of further dependencies whose failing calls it explains, such as a proxy. 20 at most. Absent: none. */
  dependencies: z.array(z.string()).optional(),
  /** How many of the problem's members are DOWN. Absent: none. */
  downCount: z.int().min(0).optional(),
  /** The highest share of failing requests among its services, in the last 10 s. 0..1. Absent: none is known to fail. */
  failedShare: z.number().min(0).max(1).optional(),
  /**
   * The time for which its texts and figures hold; usually within the last second. Only in the open problems of
   * `GET /cluster/problems`. Absent: they may be as old as the problem, as in an answer from a follower.
   */
  measuredAtUnixMs: z.int().min(0).optional(),
  /** How often the trouble came back after it seemed over, and its longest pause. Absent: never. */
  returns: z.object({ count: z.int().min(1), pauseMs: z.int().min(0) }).optional(),
  /** Oldest first, 20 at most. */
  timeline: z.array(timelineEntrySchema).optional(),
  /** Who has it. No reminders are sent. */
  acknowledged: silenceNoteSchema.optional(),
  /** Why it is not sent: it is expected, caused by maintenance, or a recurring warning. Mutes are listed in `mutes`. */
  silenced: silenceNoteSchema.optional(),
  /** The team's own links, such as to its logs. They are never stored. Absent: none. */
  links: z.array(teamLinkSchema).optional(),
});
export type Problem = z.infer<typeof problemSchema>;

export const muteSchema = z.object({
  key: z.string(),
  untilUnixMs: z.int().min(0),
  /** `muted by ada: new kernel`. */
  reason: z.string(),
});
export type Mute = z.infer<typeof muteSchema>;

/** Which problems a named receiver gets. */
export const receiverRouteSchema = z.object({
  /** Values of the tag `team`, in lower case. Empty: the problems of all. */
  teams: z.array(z.string()),
  minSeverity: severitySchema,
});
export type ReceiverRoute = z.infer<typeof receiverRouteSchema>;

export const receiverStatusSchema = z.object({
  /**
   * `webhook`, `slack`, `teams`, `discord`, `google-chat`, `email`, `pagerduty`, `alertmanager`, `alertmanager-2`, or
   * `alive`. A named receiver has its name in front: `payments/email`. Never an address.
   */
  name: z.string(),
  /** Why the last attempt failed; empty if it did not. */
  fault: z.string(),
  /** Absent for a default receiver. */
  route: receiverRouteSchema.optional(),
});
export type ReceiverStatus = z.infer<typeof receiverStatusSchema>;

export const clusterProblemsSchema = z.object({
  /** False if the list may be out of date. */
  hasQuorum: z.boolean(),
  /** Open problems: critical ones first, then the newest. */
  problems: z.array(problemSchema),
  /** Further open problems, beyond the limit of the list. */
  omittedCount: z.int().min(0),
  /** The latest closed ones, newest first. */
  closed: z.array(problemSchema),
  mutes: z.array(muteSchema),
  /** All silences but the mutes, newest first. Absent where a gateway answers. */
  silences: z.array(silenceSchema).optional(),
  /** Null where a gateway answers from its own view: it notifies nobody, and knows no mutes. */
  receivers: z.array(receiverStatusSchema).nullable(),
});
export type ClusterProblems = z.infer<typeof clusterProblemsSchema>;

export const MUTE_MS_MAX = 30 * 86_400_000;

export const muteRequestSchema = operatorRequestSchema.extend({
  key: problemKeySchema,
  /** 0 ends the mute. Any other time never shortens it. */
  forMs: z.int().min(0).max(MUTE_MS_MAX, 'must be at most 30 days'),
});
export type MuteRequest = z.input<typeof muteRequestSchema>;

export const muteResultSchema = z.object({
  /** Null if the key is not muted now. */
  mute: muteSchema.nullable(),
  /** Whether a problem with that key, or with that key among its aliases, is open. */
  isOpen: z.boolean(),
  /** The receivers that have got that problem. Absent at the end of a mute. */
  notifiedReceivers: z.array(z.string()).optional(),
  /** The key had a mute that ends later, and `mute` is that one, unchanged. Absent: false. */
  wasMutedForLonger: z.boolean().optional(),
});
export type MuteResult = z.infer<typeof muteResultSchema>;

export const resolveRequestSchema = operatorRequestSchema.extend({ key: problemKeySchema });
export type ResolveRequest = z.input<typeof resolveRequestSchema>;

export const resolveResultSchema = z.object({ key: z.string() });
export type ResolveResult = z.infer<typeof resolveResultSchema>;

export const eraseTextsRequestSchema = operatorRequestSchema.extend({
  /** Null: every problem. */
  key: problemKeySchema.nullable(),
});
export type EraseTextsRequest = z.input<typeof eraseTextsRequestSchema>;

export const eraseTextsResultSchema = z.object({
  /** Open and closed problems. */
  erasedCount: z.int().min(0),
  /** Where copies may remain, and how to remove them. */
  remains: z.array(z.string()),
});
export type EraseTextsResult = z.infer<typeof eraseTextsResultSchema>;

export const testNotificationRequestSchema = operatorRequestSchema.extend({
  /** `slack`, `payments` or `payments/email`. Absent: all receivers. */
  receiver: z.string().min(1).max(100).optional(),
});
export type TestNotificationRequest = z.input<typeof testNotificationRequestSchema>;

export const testNotificationResultSchema = z.object({
  /** The coordinator that sent the test notification. */
  sentBy: z.string(),
  receivers: z.array(receiverStatusSchema.extend({ tookMs: z.int().min(0) })),
});
export type TestNotificationResult = z.infer<typeof testNotificationResultSchema>;

/**
 * `worsened`: it has become critical or clearly larger, or has another fault. `reminder`: it is still open, has improved,
 * or was just acknowledged.
 */
export const problemChangeSchema = z.enum(['opened', 'worsened', 'reminder', 'closed']);
export type ProblemChange = z.infer<typeof problemChangeSchema>;

/** The body of a webhook. */
export const notificationSchema = z.object({
  type: z.enum(['problems.changed', 'notification.trial']),
  timestamp: z.iso.datetime(),
  data: z.object({
    cluster: z.string(),
    /** The whole message as plain text. */
    text: z.string(),
    problems: z.array(
      problemSchema.extend({
        change: problemChangeSchema,
        /**
         * The problem is no longer critical, or a part of it is repaired. With `closed`, it goes on as a warning, which
         * this receiver does not take. Absent: false.
         */
        improved: z.literal(true).optional(),
        link: z.string().nullable(),
      }),
    ),
    /** Open problems beyond the limit of 200, which no message lists. */
    omittedCount: z.int().min(0).optional(),
  }),
});
export type Notification = z.infer<typeof notificationSchema>;
