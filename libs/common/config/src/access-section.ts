/** Access settings: the tokens that a service accepts, and the one that it sends to others. */
import { z } from 'zod';
import { ConfigError } from './config-error.js';
import { WatchedText } from './watched-text.js';

const TOKEN_CHARACTERS_MIN = 16;

export const access = z.strictObject({
  rolesFile: z.string().min(1).optional().meta({
    doc: 'File of accepted tokens, with a role and a token per line; reloaded when it changes. Without it no token is required. Reading needs one only if `access.openReads` is false. See [security](../operating/security.md).',
  }),
  openReads: z.boolean().default(true).meta({
    doc: 'Whether members, events, history and log records can be read without a token. Set it at every service. False requires `access.rolesFile`.',
  }),
  openPosts: z.boolean().default(true).meta({
    doc: 'Whether log records can be posted without a token. Set it at gateways and producers. False requires `access.rolesFile`.',
  }),
  openMetrics: z.boolean().default(true).meta({
    doc: 'Whether `/metrics` can be read without a token. It names services, routes, queues and hosts. Set it at every service. False requires `access.rolesFile`, and a token with the role `metrics` or `viewer`.',
  }),
  publishedOn: z.string().min(1).optional().meta({
    doc: 'For a coordinator in a container: the address of the host on which its port is published. On a loopback address, `muster doctor` reports open access as a note instead of a problem. It changes no access rule.',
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
  const token = text.replace(/^\uFEFF/, '').trim();
  if (token.length >= TOKEN_CHARACTERS_MIN && !/\s/.test(token)) return token;
  throw new Error(`it must hold one token of at least ${TOKEN_CHARACTERS_MIN} characters, and nothing else`);
}
