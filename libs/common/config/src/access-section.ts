/** Access settings: the tokens that a service accepts, the one that it sends to others, and a gateway's users. */
import { z } from 'zod';
import { ConfigError } from './config-error.js';
import { WatchedText } from './watched-text.js';

const TOKEN_CHARACTERS_MIN = 16;

export const access = z.strictObject({
  rolesFile: z.string().min(1).optional().meta({
    doc: 'File of accepted tokens, with a role and a token per line; reloaded when it changes. With it, everything but health and signing in needs a token. Without it, a service serves only its own machine. See [security](../operating/security.md).',
  }),
  open: z.boolean().optional().meta({
    doc: 'True serves other machines without tokens; `access.rolesFile` overrules it. False confirms that a data folder which ran open is to be closed.',
  }),
  openNetworks: z
    .array(z.union([z.cidrv4(), z.cidrv6()], 'must be a network, such as 172.18.0.0/16'))
    .max(16)
    .optional()
    .meta({
      doc: 'Networks that a service without tokens serves like its own machine, such as that of the containers on it. `access.rolesFile` overrules it.',
      range: 'at most 16',
    }),
  openReads: z.boolean().default(false).meta({
    doc: 'Lets anybody read members, problems, history and log records. Set it at every service.',
  }),
  openPosts: z.boolean().default(false).meta({
    doc: 'Lets anybody post log records. Set it at gateways and producers.',
  }),
  openMetrics: z.boolean().default(false).meta({
    doc: 'Lets anybody read `/metrics`, which names services, routes, queues and hosts. Set it at every service.',
  }),
  token: z
    .string()
    .regex(/^\S+$/, 'must have no blanks in it')
    .min(TOKEN_CHARACTERS_MIN, `must be at least ${TOKEN_CHARACTERS_MIN} characters`)
    .max(512)
    .optional()
    .meta({
      doc: 'Token that this service sends to coordinators. Producers and consumers get a pass made from it.',
      range: '16 to 512 characters',
      env: 'MUSTER_TOKEN',
    }),
  tokenFile: z.string().min(1).optional().meta({
    doc: 'File that contains the token instead; reloaded when it changes.',
  }),
});

export const accounts = z.strictObject({
  usersFile: z.string().min(1).optional().meta({
    doc: 'File of users, written by `muster user` and reloaded when it changes. See [sign-in](../guides/sign-in.md).',
    defaultDoc: '`<node.dataDir>/users`',
  }),
  proxies: z.array(z.string().min(1)).max(64).default(['127.0.0.1', '::1']).meta({
    doc: 'Addresses and networks of trusted proxies in front of the gateways, such as `10.0.0.0/8`. Only their forwarded headers count: for sign-in attempts per client, for sticky routes, and for your services.',
    range: 'at most 64',
  }),
});

/** Returns a getter for the current token to send. Throws a `ConfigError` if its file is unusable. */
export function tokenSource({ token, tokenFile }: z.output<typeof access>): () => string | undefined {
  if (tokenFile === undefined) return () => token;
  try {
    const file = new WatchedText({ path: tokenFile, read: tokenIn });
    return () => file.value;
  } catch (error) {
    throw new ConfigError([`access.tokenFile (MUSTER_ACCESS_TOKEN_FILE) cannot be used: ${(error as Error).message}`]);
  }
}

function tokenIn(text: string): string {
  const token = text.trim();
  if (token.length >= TOKEN_CHARACTERS_MIN && !/\s/.test(token)) return token;
  throw new Error(`it must hold one token of at least ${TOKEN_CHARACTERS_MIN} characters, and nothing else`);
}
