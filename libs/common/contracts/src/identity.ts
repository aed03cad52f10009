/** Names and numbers that identify a member, shared by every format. */
import { z } from 'zod';
import { ADDRESS_FORM, NODE_ID, PROBE_URL, SERVICE } from './patterns.js';

/** Chosen by the operator, or made from host name and role; stable over restarts. */
export const nodeIdSchema = z
  .string()
  .regex(NODE_ID, 'must be 1-128 letters, digits, ".", "_" or "-", starting with a letter or digit');

/**
 * Identifies one boot of a node; a later boot has a greater number. It is the wall time at boot in milliseconds times
 * 1024, plus a random number below 1024. If a greater one is already known, the node takes that plus one.
 */
export const incarnationSchema = z.int().min(1).max(Number.MAX_SAFE_INTEGER);

/** Failure domain, such as a rack or an availability zone. */
export const zoneSchema = z.string().min(1).max(64);

/** What the member serves, such as `producer`; routing picks by it. */
export const serviceSchema = z
  .string()
  .regex(SERVICE, 'must be 1-63 lower-case letters, digits or "-", starting with a letter');

const NAME_SCHEMAS = { service: serviceSchema, member: nodeIdSchema, zone: zoneSchema };

/** Why no service, member or zone can have this name; null if one can. */
export function nameFault(kind: keyof typeof NAME_SCHEMAS, name: string): string | null {
  const schema = NAME_SCHEMAS[kind];
  const issue = schema.safeParse(name).error?.issues[0];
  if (issue === undefined) return null;
  if (kind === 'zone')
    return `the name of a zone has ${name === '' ? 'at least 1 character' : 'at most 64 characters'}`;
  const meant = kind === 'service' ? name.trim().toLowerCase() : name.trim();
  const hint = schema.safeParse(meant).success ? `. Did you mean ${meant}?` : '';
  return `no ${kind} can be called '${name}': a name ${issue.message}${hint}`;
}

export const tagsSchema = z
  .record(z.string().min(1).max(64), z.string().max(256))
  .refine((tags) => Object.keys(tags).length <= 32, 'at most 32 tags');

export const urlSchema = z.url({ protocol: /^https?$/ }).max(512);

/** An address without user, password and query. Nothing uses them, and everybody who reads the cluster would see them. */
export const publicUrl = (url: string): string => url.replace(/^((?:[^/@]*\/\/)?)[^/]*@/, '$1').replace(/[?#].*/s, '');

/** Where a program listens. `host:port` alone means HTTP, and `tcp://` any other protocol. */
export const addressSchema = z
  .string()
  .max(256)
  .overwrite((text) => (text.includes('://') ? text : `http://${text}`))
  .refine(
    (text) => urlSchema.safeParse(text).success || (PROBE_URL.test(text) && URL.canParse(text)),
    'must be http://host:port, https://host:port, or tcp://host:port for other protocols',
  )
  .overwrite(publicUrl)
  .meta({ pattern: ADDRESS_FORM });

/** A `tcp://` address travels as the tag `rpc-url`, so it counts towards the limit of tags. */
export const roomForAddress = z.refine<{ readonly address?: string | undefined; readonly tags: object }>(
  ({ address, tags }) => address?.startsWith('tcp:') !== true || Object.keys({ ...tags, 'rpc-url': '' }).length <= 32,
  { path: ['tags'], message: 'at most 31 tags beside a tcp:// address' },
);

/** A probe port: `tcp://host:port`. */
export const probeUrlSchema = z.string().regex(PROBE_URL, 'must be tcp://host:port').max(512);

export const resourcesSchema = z.object({
  /** CPU cores the member may use. Count, > 0, fractions allowed (cgroup quota). */
  cores: z.number().positive(),
  /** Memory the member may use. Bytes, > 0. */
  memoryBytes: z.number().positive(),
});
export type Resources = z.infer<typeof resourcesSchema>;
