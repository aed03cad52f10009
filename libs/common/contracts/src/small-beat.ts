/** The heartbeat of a program without an agent. Its receiver adds the numbers of a full beat. */
import { z } from 'zod';
import { beatSchema, checkResultSchema, ratio } from './beat.js';
import { type Decoded, decodeJson, type Format } from './decoded.js';
import {
  addressSchema,
  incarnationSchema,
  nodeIdSchema,
  roomForAddress,
  serviceSchema,
  tagsSchema,
  zoneSchema,
} from './identity.js';

export const smallBeatSchema = z
  .strictObject({
    nodeId: nodeIdSchema,
    service: serviceSchema,
    /** Absent if the member takes no requests. */
    address: addressSchema.optional(),
    zone: zoneSchema.default('default'),
    tags: tagsSchema.default({}),
    intervalMs: beatSchema.shape.intervalMs.default(1000),
    state: beatSchema.shape.state.default('running'),
    /** Greater for each start. Absent: a restart is seen only after `left`. */
    incarnation: incarnationSchema.optional(),
    /** Shares of 0..1, as in the vitals of a full beat. */
    cpu: ratio.optional(),
    memory: ratio.optional(),
    errorRate: ratio.optional(),
    checks: z.array(checkResultSchema).max(32).default([]),
  })
  .check(roomForAddress);
export type SmallBeat = z.output<typeof smallBeatSchema>;

const FORMAT: Format<SmallBeat> = { name: 'heartbeat', version: 1, schema: smallBeatSchema, bytesMax: Infinity };
/** The largest small beat has about 200 values. */
const VALUES_MAX = 500;

/** Whether a value is meant as a small beat: it names its node or service, and lacks the numbers of a full one. */
export const isSmallBeat = (json: unknown): json is object =>
  typeof json === 'object' &&
  json !== null &&
  ('nodeId' in json || 'service' in json) &&
  !('v' in json) &&
  !('seq' in json);

export const decodeSmallBeat = (json: unknown): Decoded<SmallBeat> => decodeJson(FORMAT, json, VALUES_MAX);
