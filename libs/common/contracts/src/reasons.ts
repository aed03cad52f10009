/**
 * The facts behind the sentences about a member: why it changed, how its process ended, and what it fails at. Each such
 * sentence travels in a field for people, such as `reason`, with its facts beside it, such as `reasonFacts`. Programs
 * read the facts, because any release may reword a sentence.
 */
import { z } from 'zod';
import { UNREACHED_WHYS } from './beat.js';
import { consumerVerdictSchema } from './consumer-verdict.js';
import { factsField, variant } from './facts.js';
import { MEMBER_STATUSES, OPERATOR_ACTIONS } from './member-terms.js';
import { handledErrorSchema, nearLimitSchema } from './traffic.js';

const text = z.string().max(512);
const name = z.string().max(256);
const count = z.int().min(0);
const ms = z.number().min(0);
const share = z.number().min(0);
/** The first three node ids. */
const nodeIds = z.array(name).max(3);

/** The last lines of standard error, redacted. */
const output = { stderr: text.optional() };
const thrown = {
  /** Class and message, redacted. */
  error: text,
  frames: text.optional(),
  /** Only if the error is Kafka's refusal of a send: its topic, and the route or handler that made it. */
  topic: name.optional(),
  sentBy: text.optional(),
  ...output,
};
/** The process is known to have ended, so its last readings are offered as the probable cause. */
const guess = { hasEnded: z.boolean() };

const EVICTIONS = [
  'node-pressure',
  'storage-limit',
  'unknown',
  'preemption',
  'taint',
  'api',
  'node-gone',
  'kubelet',
] as const;

/** How a process ended, also called its last words. */
export const exitSchema = z.discriminatedUnion('kind', [
  variant('exception', 'It crashed with an uncaught exception.', thrown),
  variant('rejection', 'It crashed with an unhandled rejection.', thrown),
  variant('heap-limit', "It reached V8's heap limit.", output),
  variant('oom-kill', 'The kernel killed it for lack of memory.', output),
  variant('signal', 'A signal ended it.', { signal: name, ...output }),
  variant('exit', 'It exited, perhaps after a call had failed or an error was logged.', {
    code: z.int().optional(),
    failedCall: z.object({ target: text, error: text }).optional(),
    handled: handledErrorSchema.optional(),
    ...output,
  }),
  variant('pod-evicted', 'Kubernetes ended its pod.', { cause: z.enum(EVICTIONS), resource: name.optional() }),
  variant('run-silent', 'The run of a job stopped reporting before its end.'),
  variant('near-limit', 'No report came. Its last heartbeats were near a limit.', { limit: nearLimitSchema, ...guess }),
  variant('memory-growth', 'No report came. Its memory grew while its event loop was blocked.', {
    bytes: z.number().min(0),
    heapLimit: z.number().min(0),
    blockedAt: text.optional(),
    ...guess,
  }),
  variant('memory-full', 'No report came. Its memory was nearly full.', {
    share,
    blockedAt: text.optional(),
    ...guess,
  }),
  variant('loop-blocked', 'No report came. Its event loop was blocked.', { blockedAt: text }),
  variant('text', 'An earlier release stored only this text.', { text }),
]);
export type Exit = z.infer<typeof exitSchema>;

/** What a member that is alive fails at. The figures are those of the time of the mark. */
export const faultDetailSchema = z.discriminatedUnion('kind', [
  variant('check', 'A critical check fails.', { name, detail: text }),
  variant('unchecked', 'It is registered, and has not passed its checks yet.'),
  variant('unreached', 'These members cannot connect to it.', {
    by: nodeIds,
    url: text.nullable(),
    why: z.enum(UNREACHED_WHYS),
  }),
  variant('stuck', 'Its Kafka consumer makes no progress. `detail` is the text of a check that has no `verdict`.', {
    detail: text,
    verdict: factsField(consumerVerdictSchema),
  }),
  variant('errors', 'A share of its work fails.', {
    share,
    count,
    /** The HTTP status of the latest failure. Absent for other work. */
    status: z.int().optional(),
    windowMs: ms,
    /** The other members of its service. Absent if they had no work. */
    peers: z.object({ members: count, share }).optional(),
  }),
  variant('slow', 'It answers much slower than the other members of its service.', {
    latencyMs: ms,
    peers: z.object({ members: count, latencyMs: ms }),
  }),
  variant('text', 'An earlier release stored only this text.', { text }),
]);
export type FaultDetail = z.infer<typeof faultDetailSchema>;

const WEAK_TERMS = [
  'cpu',
  'hostCpu',
  'memory',
  'errors',
  'eventLoop',
  'moving',
  'heartbeat',
  'served',
  'speed',
] as const;

/** The reading that lowers a health score most. */
export const symptomSchema = z.discriminatedUnion('kind', [
  variant('check', 'A check fails.', { name, detail: text }),
  z
    .object({ kind: z.enum(WEAK_TERMS), reading: z.number().nullable() })
    .describe('A term of the score is low. `reading` is a share, or milliseconds for `eventLoop`; null if unknown.'),
]);
export type Symptom = z.infer<typeof symptomSchema>;

const silence = { silenceMs: ms, phi: z.number().min(0).optional() };
/** How the process ended, as far as that is known. */
const ended = { exit: factsField(exitSchema) };

const ARRIVALS = [
  variant('first-heartbeat', 'A new member sent its first heartbeat.'),
  variant('returned', 'It started again after it was gone.', { after: z.enum(['DOWN', 'LEFT']) }),
  variant('restarted', 'A new process took the place of one that was leaving.'),
  variant('restarted-unannounced', 'A new process took the place of one that had not left.', {
    was: z.enum(MEMBER_STATUSES),
    ...ended,
  }),
  variant('refuted', 'It was marked down, and the same process sends heartbeats again.'),
  variant('steady', 'It is admitted after so many heartbeats in a row.', { beats: count }),
  variant('stable', 'It is admitted after it has been stable for so long.', { forMs: ms }),
  variant('ready', 'It is admitted, because its checks pass.'),
  variant('responsive', 'A suspect gave a sign of life.', { to: z.enum(['heartbeats', 'probes', 'checks']) }),
] as const;

const HEALTH = [
  variant('score', 'Its health score crossed a limit.', {
    score: z.number().min(0).max(100),
    symptom: factsField(symptomSchema),
    fault: factsField(faultDetailSchema),
  }),
  variant('failing', 'It is alive, and does not do its job.', { fault: faultDetailSchema }),
  variant('recovered', 'It does its job again.'),
  variant('checks-pass', 'A checked member passes its checks.'),
] as const;

const LOSSES = [
  variant('crashed', 'Its host refuses connections to it.', {
    seenBy: nodeIds,
    hasHungUp: z.boolean(),
    ...silence,
    ...ended,
  }),
  variant('stalled', 'Its process accepts connections, and does not answer.', {
    seenBy: nodeIds,
    ...silence,
    ...ended,
  }),
  variant('blocked', 'Its agent reports a blocked event loop.', { forMs: ms, ...ended }),
  variant('silent', 'It sends no heartbeats, and did not answer the probes of `seenBy`.', {
    seenBy: nodeIds,
    hasHungUp: z.boolean(),
    ...silence,
    ...ended,
  }),
  variant('lossy', 'It runs, and most of its heartbeats are lost.', { probes: count, answered: count }),
  variant('check-unanswered', 'A check of a checked member got no answer.', {
    result: z.enum(['refused', 'stalled', 'silent']),
    name,
    detail: text,
  }),
  variant('checks-void', 'Another service answers its checks, so they prove nothing.', { takenBy: name }),
] as const;

const DEPARTURES = [
  variant('leaving', 'It announced that it shuts down.'),
  variant('left', 'It sent its final heartbeat.'),
  variant('shut-down', 'It was leaving, and then ended or fell silent.', { silenceMs: ms.optional() }),
  variant('killed', 'It ignored a request to stop, and was killed.'),
  variant('ended-unwatched', 'It ended while no coordinator was running.'),
  variant('replaced', 'Its service has as many healthy members as before.', { service: name, healthy: count }),
  variant('expired', 'It is removed, because it has been gone for long.', { status: z.enum(['DOWN', 'LEFT']) }),
  variant('superseded', 'It is removed, because others have replaced it.', {
    status: z.enum(['DOWN', 'LEFT']),
    service: name,
    healthy: count,
  }),
  variant('displaced', 'It is removed, because the list of members is full.', {
    status: z.enum(['DOWN', 'LEFT']),
    membersMax: count,
  }),
  variant('unlisted', 'Only in the history: it was removed, and the event of that is missing.'),
] as const;

/** The mark is set again, because an operator lifted only the other one. */
const kept = { isKept: z.boolean().optional() };

const ORDERS = [
  variant('operator', 'An operator acted. `by` and `comment` are empty if none was given.', {
    action: z.enum(OPERATOR_ACTIONS),
    by: name,
    comment: text,
    ...kept,
  }),
  variant('maintenance', 'A checked member began or ended its maintenance mode.', {
    isOn: z.boolean(),
    comment: text,
    ...kept,
  }),
  variant('registered', 'A checked member was registered.', { source: z.enum(['api', 'consul', 'file']) }),
  variant('deregistered', 'Its registration ended.', { cause: z.enum(['request', 'file', 'expiry']) }),
  variant('checks-changed', 'A check was added or removed.', { change: z.enum(['added', 'removed']) }),
  variant('restored', 'An operator restored a saved state.'),
] as const;

const IDENTITIES = [
  variant('duplicate-id', 'Two processes use its node id.', { older: text, newer: text, sharedUrl: text.optional() }),
  variant('address-taken', 'A member of another service announces its address.', { takenBy: name, service: name }),
  variant('address-freed', 'Its address is no longer taken.'),
  variant('address-verified', 'No other service answers at its address any more.'),
  variant('excluded', 'It is excluded. The field `excluded` of its record has the facts.', { detail: text }),
  variant('included', 'It is no longer excluded.'),
  variant('token-shown', 'It has shown its token.'),
  variant('rejudged', 'Its environment is judged again under new rules.'),
] as const;

const BRAKES = [
  variant('mass-silence', 'Many members fell silent at once. `zone` is null for the whole cluster.', {
    silent: count,
    members: count,
    zone: name.nullable(),
  }),
  variant('most-back', 'Most members that a brake protected are back.'),
  variant('none-suspected', 'A brake protects nobody any more.'),
] as const;

/** Why a member or a brake changed. Later releases add kinds. */
export const reasonSchema = z.discriminatedUnion('kind', [
  ...ARRIVALS,
  ...HEALTH,
  ...LOSSES,
  ...DEPARTURES,
  ...ORDERS,
  ...IDENTITIES,
  ...BRAKES,
  variant('gossip', 'A gateway without a coordinator learnt this by gossip.', {
    news: z.enum(['runs', 'unreachable', 'leaves']),
  }),
  variant('caught-up', 'A coordinator found this change when it caught up.'),
  variant('text', 'A note, as on a lease, or a text that an earlier release stored.', { text }),
]);
export type Reason = z.infer<typeof reasonSchema>;
export type ReasonOf<Kind extends Reason['kind']> = Extract<Reason, { kind: Kind }>;

export const reasonFactsField = factsField(reasonSchema);
