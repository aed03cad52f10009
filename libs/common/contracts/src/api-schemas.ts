/**
 * Named OpenAPI schemas, which become the types of generated clients. They allow additional properties, because later
 * releases may add fields.
 */
import { z } from 'zod';
import { vitalsSchema } from './beat.js';
import { brakeSchema } from './brake.js';
import { briefMemberSchema, briefMessageSchema } from './brief-watch.js';
import { clusterEventSchema } from './cluster-event.js';
import { clusterHistorySchema, eventPageSchema, pastEventsSchema } from './cluster-past.js';
import { clusterStatusSchema, memberStatusViewSchema, watchMessageSchema } from './cluster-status.js';
import { consumerVerdictSchema } from './consumer-verdict.js';
import { errorBodySchema, operatorResultSchema } from './coordinator-api.js';
import { coordinatorsViewSchema, coordinatorViewSchema } from './coordinators-view.js';
import { fleetHealthSchema } from './fleet-health.js';
import { storedEventsSchema, storedLogSchema, storedLogsSchema } from './log-answers.js';
import { memberRecordSchema } from './member.js';
import { raftPeerSchema, raftStatusSchema } from './raft.js';
import { exitSchema, faultDetailSchema, reasonSchema } from './reasons.js';
import { clusterServicesSchema, serviceStatusSchema } from './service-status.js';
import { evidenceSchema, whySchema } from './why.js';

const REFERENCE = '#/components/schemas/';

/** With `?fields=`, a member has only `nodeId` and the fields that were asked for. */
const memberPartSchema = memberStatusViewSchema.partial().required({ nodeId: true });
const statusPartSchema = clusterStatusSchema.extend({ membership: z.record(z.string(), memberPartSchema) });

const NAMED: Readonly<Record<string, z.ZodType>> = {
  Error: errorBodySchema,
  ClusterStatus: clusterStatusSchema,
  ClusterStatusPart: statusPartSchema,
  MemberPart: memberPartSchema,
  Member: memberStatusViewSchema,
  MemberRecord: memberRecordSchema,
  Reason: reasonSchema,
  Exit: exitSchema,
  FaultDetail: faultDetailSchema,
  ConsumerVerdict: consumerVerdictSchema,
  Service: serviceStatusSchema,
  Services: clusterServicesSchema,
  Vitals: vitalsSchema,
  Brake: brakeSchema,
  WatchMessage: watchMessageSchema,
  BriefMember: briefMemberSchema,
  BriefMessage: briefMessageSchema,
  Why: whySchema,
  Evidence: evidenceSchema,
  ClusterEvent: clusterEventSchema,
  EventPage: eventPageSchema,
  PastEvents: pastEventsSchema,
  ClusterHistory: clusterHistorySchema,
  Coordinator: coordinatorViewSchema,
  Coordinators: coordinatorsViewSchema,
  RaftStatus: raftStatusSchema,
  RaftPeer: raftPeerSchema,
  OperatorResult: operatorResultSchema,
  FleetHealth: fleetHealthSchema,
  StoredLog: storedLogSchema,
  StoredLogs: storedLogsSchema,
  StoredEvents: storedEventsSchema,
};
const registry = z.registry<{ id: string }>();
for (const [id, schema] of Object.entries(NAMED)) registry.add(schema, { id });

const COMMON = {
  target: 'openapi-3.0',
  io: 'output',
  override: ({
    zodSchema,
    jsonSchema,
  }: {
    readonly zodSchema: unknown;
    readonly jsonSchema: Record<string, unknown>;
  }) => {
    if (zodSchema === statusPartSchema) jsonSchema['x-muster-only-with'] = 'fields';
    if (jsonSchema['additionalProperties'] === false) delete jsonSchema['additionalProperties'];
  },
} as const;

/** The schema of an answer: a reference where it has a name. */
export function answerSchema(schema: z.ZodType): object {
  const id = registry.get(schema)?.id;
  if (id !== undefined) return { $ref: REFERENCE + id };
  const { definitions: _, ...inline } = z.toJSONSchema(schema, { ...COMMON, metadata: registry });
  return JSON.parse(JSON.stringify(inline).replaceAll('"#/definitions/', `"${REFERENCE}`)) as object;
}

/** The answer of `GET /cluster/status`, for `answerSchema`. */
export const statusAnswer = (): z.ZodType => z.union([clusterStatusSchema, statusPartSchema]);

/** An answer as OpenAPI describes it. */
export const answerOf = (description: string, schema: z.ZodType, type = 'application/json'): object => ({
  description,
  content: { [type]: { schema: answerSchema(schema) } },
});

/** The targets of those references, by name. */
export function namedSchemas(): Record<string, object> {
  const { schemas } = z.toJSONSchema(registry, { ...COMMON, uri: (id) => REFERENCE + id });
  return Object.fromEntries(
    Object.entries(schemas).map(([name, named]) => {
      const { $id: _, id: __, ...schema } = named;
      return [name, schema];
    }),
  );
}
