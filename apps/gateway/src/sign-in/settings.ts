/** The settings of sign-in: where sessions are kept, and an OpenID Connect provider. */
import { urlText } from '@muster/config';
import { z } from 'zod';

const HOUR_MS = 3_600_000;

export const sessions = z.strictObject({
  backend: z.enum(['redis', 'sqlite', 'file']).optional().meta({
    doc: 'Where sessions are kept, the same at all gateways: `redis`, `sqlite` for gateways on one host or a shared file system, `file` for development.',
    range: 'redis, sqlite, file',
    defaultDoc: '`redis` when `sessions.redis.host` or `redis.url` names one, else `sqlite`',
  }),
  ttl: z.int().min(60).max(2_592_000).default(3600).meta({
    doc: 'An idle session ends after this time.',
    unit: 's',
    range: '60 to 2592000',
    raising: 'People sign in less often; a browser that was left alone stays signed in for longer.',
  }),
  absoluteMs: z
    .int()
    .min(60_000)
    .max(90 * 24 * HOUR_MS)
    .default(12 * HOUR_MS)
    .meta({
      doc: 'Every session ends after this time, however much it is used. Not less than `sessions.ttl`.',
      unit: 'ms',
      range: '60000 to 7776000000',
      raising: 'People sign in less often.',
    }),
  outageMs: z.int().min(0).max(HOUR_MS).default(900_000).meta({
    doc: 'How long users stay signed in while the session store is unavailable. 0: not at all.',
    unit: 'ms',
    range: '0 to 3600000',
    raising: 'Longer outages are bridged; after a sign-out during an outage, a copied cookie stays valid for longer.',
  }),
  'redis.host': z.string().min(1).optional().meta({
    doc: 'Redis for sessions.',
    defaultDoc: 'the server of `redis.url`',
  }),
  'redis.port': z.int().min(1).max(65_535).default(6379).meta({ doc: 'Its port.', range: '1 to 65535' }),
  'redis.db': z.int().min(0).max(1_000_000).default(1).meta({ doc: 'Number of its database.', range: '0 to 1000000' }),
  'redis.password': z.string().min(1).optional().meta({ doc: 'Its password.' }),
  dbPath: z.string().min(1).optional().meta({
    doc: 'SQLite file for sessions.',
    defaultDoc: '`<node.dataDir>/sessions.db`',
  }),
  sessionDir: z.string().min(1).optional().meta({
    doc: 'Folder for sessions in files.',
    defaultDoc: '`<node.dataDir>/sessions`',
  }),
});

const names = z.array(z.string().min(1).max(256)).max(1000).default([]);

export const oidc = z.strictObject({
  issuer: urlText()
    .check(z.url({ protocol: /^https?$/, error: 'must be an http:// or https:// URL' }))
    .optional()
    .meta({
      doc: 'Issuer URL of an OpenID Connect provider. Setting it enables sign-in through that provider.',
    }),
  clientId: z.string().min(1).default('muster').meta({ doc: 'Client id of the gateways at the provider.' }),
  clientSecret: z.string().min(1).optional().meta({ doc: 'Client secret for that id.' }),
  redirectUrl: urlText()
    .check(z.url({ protocol: /^https?$/, error: 'must be an http:// or https:// URL' }))
    .optional()
    .meta({
      doc: 'Where the provider sends people back to: the address of the gateways as browsers know it, with `/login/oidc/callback`.',
    }),
  scope: z.string().min(1).default('openid profile email').meta({ doc: 'Scopes to request from the provider.' }),
  groupsClaim: z
    .string()
    .min(1)
    .default('groups')
    .meta({ doc: 'Claim that lists the groups of a person, or a path to it, such as `realm_access.roles`.' }),
  operators: names.meta({
    doc: 'Who gets the role operator: groups, e-mail addresses that the provider has verified, `sub:` and a subject, or `hd:` and the domain of a Google Workspace.',
    range: 'at most 1000',
  }),
  viewers: names.meta({
    doc: 'Who gets the role viewer, in the same form; `*` for every user of the provider, and at Google for the Workspaces of the listed addresses. All others are refused.',
    range: 'at most 1000',
  }),
  label: z.string().min(1).max(60).default('Use your company account').meta({ doc: 'Text of the sign-in button.' }),
});
