/** Reads what people type to `muster token`: the rights of a new token, and which tokens a name means. Pure. */
import { serviceSchema } from '@muster/contracts';
import { grantOf, ROLES } from '@muster/service-host/tokens';
import { CliError, EXIT } from '../../exit-codes.js';
import { isSameToken, type KnownToken } from '../../server-tokens/token-state.js';
import type { TokenFlags } from './token-flags.js';

/** A longer argument may be a token, which no message repeats. */
const QUOTED_CHARACTERS_MAX = 24;

/** The first field of a new token's line. */
export function grantFor(name: string, flags: Pick<TokenFlags, 'role' | 'service'>): string {
  const roles = [...new Set((flags.role?.length ? flags.role : ['agent']).map((role) => role.toLowerCase()))];
  const unknown = roles.find((role) => !ROLES.some((known) => known === role));
  if (unknown !== undefined) refuse(`there is no role ${unknown}: choose from ${ROLES.join(', ')}`);
  if (grantOf(`viewer,name:${name}`)?.name !== name)
    refuse('the name of a token has at most 48 letters, digits and . _ @ -, without spaces');
  const isAgent = roles.includes('agent');
  if (!isAgent && flags.service !== undefined) refuse('--service limits only the role agent: add that to --role');
  const services = flags.service?.length ? flags.service : isAgent ? [name] : [];
  for (const service of services) {
    const fault = serviceSchema.safeParse(service).error?.issues[0]?.message;
    if (fault !== undefined) refuse(`no service can be named '${service}': ${fault}`);
  }
  return [...roles, ...services.map((service) => `service:${service}`), `name:${name}`].join();
}

/** All tokens of that name, or the one with that id or text. A token that is being replaced keeps its name. */
export function tokensCalled(tokens: readonly KnownToken[], given: string): readonly KnownToken[] {
  const text = given.trim();
  const found = tokens.filter(({ name, id, token }) => name === text || id === text || isSameToken(token, text));
  const which = text.length > QUOTED_CHARACTERS_MAX ? 'such token' : `token with the name or id '${text}'`;
  if (found.length === 0)
    throw new CliError(EXIT.failed, `this server accepts no ${which}: \`muster token list\` shows its tokens`);
  const lasting = new Set(found.filter(({ endsAtUnixMs }) => endsAtUnixMs === null).map(({ id }) => id));
  if (lasting.size > 1) refuse(`several tokens are named ${text}: give one of the ids ${[...lasting].join(', ')}`);
  return found;
}

/** Of those, the one that is not being replaced. */
export function lastingToken(tokens: readonly KnownToken[], given: string): KnownToken {
  const found = tokensCalled(tokens, given).findLast(({ endsAtUnixMs }) => endsAtUnixMs === null);
  if (found !== undefined) return found;
  throw new CliError(EXIT.failed, 'that token is already being replaced: `muster token list` shows the current ones');
}

function refuse(message: string): never {
  throw new CliError(EXIT.usage, message);
}
