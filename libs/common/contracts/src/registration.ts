/** Bodies of `POST /cluster/registrations/…`, and entries of the file of checked members. */
import { z } from 'zod';
import { CHECKS_MAX, consulServiceSchema } from './checked.js';
import { addressSchema, nodeIdSchema, roomForAddress, serviceSchema, tagsSchema, zoneSchema } from './identity.js';
import { CHECK_URL_FORM } from './patterns.js';

const DAY_MS = 86_400_000;
const name = z.string().min(1).max(512);

/** Whether a check can have this address. */
export function isCheckUrl(text: string): boolean {
  const url = URL.canParse(text) ? new URL(text) : null;
  if (url === null || url.hostname === '') return false;
  return /^https?:$/.test(url.protocol) || (/^(tcp|grpcs?):$/.test(url.protocol) && url.port !== '');
}

/** Headers that would change how the request is framed, or that Muster's own services trust. */
const RESERVED_HEADER = /^(connection|content-length|transfer-encoding|upgrade|expect|te|x-muster-.*)$/i;
const headersSchema = z
  .record(
    z
      .string()
      .regex(/^[\w!#$%&'*+.^`|~-]{1,64}$/, 'must be the name of a header')
      .refine((header) => !RESERVED_HEADER.test(header), 'must not be set by a check'),
    z.string().regex(/^[\t -~]{0,2048}$/, 'must be at most 2048 ASCII characters on one line'),
  )
  .refine((headers) => Object.keys(headers).length <= 8, 'must be at most 8 headers')
  .meta({
    maxProperties: 8,
    description: 'By the name of the header. Those that frame a request, and X-Muster-*, are refused.',
  });

const inRow = z.int().min(1).max(100).default(1);

export const checkSchema = z
  .strictObject({
    /** Default: the protocol, or `ttl`. */
    name: z.string().min(1).max(64).optional(),
    /** Its id in Consul's API. */
    id: name.optional(),
    url: z
      .string()
      .max(512)
      .refine(isCheckUrl, 'must be http(s)://host/path, tcp://host:port or grpc(s)://host:port/service')
      .meta({ pattern: CHECK_URL_FORM })
      .optional(),
    /** Instead of `url`: the program reports within this time. Milliseconds. */
    ttlMs: z.int().min(1000).max(DAY_MS).optional(),
    intervalMs: z.int().min(1000).max(DAY_MS).default(5000),
    timeoutMs: z.int().min(50).max(60_000).default(2000),
    /** A check changes nothing, so it has no other methods. */
    method: z.enum(['GET', 'HEAD']).default('GET'),
    headers: headersSchema.default({}),
    verifyTls: z.boolean().default(true),
    /** Results in a row that change the state of the check. */
    passesMin: inRow,
    failuresMin: inRow,
    /** True: a TTL check passes from the start. */
    isPassing: z.boolean().default(false),
  })
  .refine(({ url, ttlMs }) => (url === undefined) !== (ttlMs === undefined), 'must have either url or ttlMs')
  .meta({ oneOf: [{ required: ['url'] }, { required: ['ttlMs'] }] });
export type CheckRequest = z.output<typeof checkSchema>;
export type Check = Omit<CheckRequest, 'name'> & { readonly name: string };

export const registrationSchema = z.strictObject({
  nodeId: nodeIdSchema,
  service: serviceSchema,
  /** Absent if the member takes no requests. */
  address: addressSchema.optional(),
  zone: zoneSchema.default('default'),
  tags: tagsSchema.default({}),
  /** Without any, the member's address is checked by TCP. */
  checks: z.array(checkSchema).max(CHECKS_MAX).default([]),
  /** The member is deregistered once it has been DOWN for this long. Milliseconds. */
  removeAfterMs: z.int().min(60_000).optional(),
  /** Set by gateways. */
  consul: consulServiceSchema.optional(),
});
export type RegistrationRequest = z.output<typeof registrationSchema>;

/** Names a member by `nodeId`, or as Consul's API does: by the address of the `caller`, and the `id` that it used. */
const target = { nodeId: nodeIdSchema.optional(), caller: name.optional(), id: name.optional() };
const isNamed = (body: object): boolean => 'nodeId' in body || 'caller' in body;
const about = <Shape extends z.ZodRawShape>(shape: Shape) =>
  z
    .strictObject({ ...target, ...shape })
    .refine(isNamed, 'must have nodeId')
    .meta({ anyOf: [{ required: ['nodeId'] }, { required: ['caller'] }] });

export interface RegistrationTarget {
  readonly nodeId?: string | undefined;
  readonly caller?: string | undefined;
  readonly id?: string | undefined;
  /** The name or id of one of its checks. */
  readonly check?: string | undefined;
}

/** The body of each action, by the last part of its path. */
export const REGISTRATION_BODIES = {
  register: registrationSchema.check(roomForAddress),
  deregister: about({}),
  maintenance: about({ isOn: z.boolean(), reason: z.string().max(256).default('') }),
  'add-check': about({ add: checkSchema }),
  'remove-check': about({ check: name }),
  report: about({
    check: name.optional(),
    status: z.enum(['passing', 'warning', 'failing']).default('passing'),
    note: z.string().max(256).default(''),
    /** Set by the leader when it relays the report to the other coordinators. */
    isRelayed: z.boolean().optional(),
  }),
} as const;
export type RegistrationKind = keyof typeof REGISTRATION_BODIES;
export type RegistrationAction = {
  [Kind in RegistrationKind]: { readonly kind: Kind; readonly body: z.output<(typeof REGISTRATION_BODIES)[Kind]> };
}[RegistrationKind];

export const registrationResultSchema = z.object({
  nodeId: nodeIdSchema,
  /** False if nothing had to change, and for a report. */
  changed: z.boolean(),
  /** Log index of the member's latest change. */
  index: z.int().min(0),
});
export type RegistrationResult = z.infer<typeof registrationResultSchema>;
