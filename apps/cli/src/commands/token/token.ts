/** `muster token`: makes, shows, replaces and revokes the tokens of a server. Only results go to standard output. */
import type { MemberToken } from '@muster/contracts';
import { grantOf } from '@muster/service-host/tokens';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { SERVER_ROLES } from '../../local-cluster/server-tokens.js';
import { sameCluster } from '../../options/cluster-urls.js';
import { confirm } from '../../options/credentials.js';
import { ENDED, keyOf, type KnownToken, learn, listTokens } from '../../server-tokens/token-state.js';
import { drawToken } from '../../server-tokens/token-store.js';
import { formatMoment, layOutTable, someOf } from '../../terminal/layout.js';
import { grantFor, lastingToken, tokensCalled } from './choose-tokens.js';
import type { TokenFlags } from './token-flags.js';
import { TokenServer } from './token-server.js';

export async function runTokenAdd(context: CliContext, name: string, flags: TokenFlags): Promise<ExitCode> {
  const line = { grant: grantFor(name, flags), token: drawToken() };
  const server = await TokenServer.find(context, flags.data);
  if (listTokens(await server.read()).some((known) => known.name === name))
    throw new CliError(
      EXIT.failed,
      `there is a token named ${name} already: ${hint(`show ${name}`, flags)} prints it, and ${hint(`replace ${name}`, flags)} makes a new one`,
    );
  await server.change((state) => learn(state, { issued: [line] }, server.store.pin));
  await server.untilInForce();
  context.terminal.complain(`The token ${name} (${describeGrant(line.grant)}):`);
  context.terminal.print(server.printable(line.token));
  return EXIT.ok;
}

export async function runTokenShow(context: CliContext, name: string, flags: TokenFlags): Promise<ExitCode> {
  const server = await TokenServer.find(context, flags.data);
  context.terminal.print(server.printable(lastingToken(listTokens(await server.read()), name).token));
  return EXIT.ok;
}

export async function runTokenList(context: CliContext, flags: TokenFlags): Promise<ExitCode> {
  const server = await TokenServer.find(context, flags.data);
  const state = await server.read();
  const members = await server.members(state);
  const tokens = listTokens(state).map((known) => {
    const { name, id, grant, endsAtUnixMs } = known;
    return { name, id, grant, endsAtUnixMs, members: members && usersOf([known], members) };
  });
  if (flags.json === true) context.terminal.print(JSON.stringify({ tokens }, null, 2));
  else {
    const columns = ['NAME', 'ID', 'RIGHTS', 'ENDS', 'MEMBERS'].map((title) => ({ title }));
    const rows = tokens.map((row) => [
      row.name ?? '-',
      row.id,
      describeGrant(row.grant),
      row.endsAtUnixMs === null ? '-' : formatMoment(row.endsAtUnixMs),
      row.members === null ? '?' : someOf(row.members) || '-',
    ]);
    context.terminal.print(...layOutTable(columns, rows));
  }
  return EXIT.ok;
}

export async function runTokenReplace(context: CliContext, name: string, flags: TokenFlags): Promise<ExitCode> {
  const server = await TokenServer.find(context, flags.data);
  const before = await server.read();
  const old = lastingToken(listTokens(before), name);
  const use = describeUse([old], await server.members(before));
  const line = { grant: old.grant, token: drawToken() };
  const endsAtUnixMs = context.nowUnixMs() + Math.round(flags.grace ?? 0);
  const news = { issued: [line], ends: { [keyOf(old.token)]: endsAtUnixMs } };
  await server.change((state) => learn(state, news, server.store.pin));
  await server.untilInForce();
  const { terminal } = context;
  if (flags.grace === 0) terminal.complain(`The old token is revoked.${use}`);
  else {
    terminal.complain(`The old token works until ${formatMoment(endsAtUnixMs)}.${use}`);
    terminal.complain(
      `${hint('list', flags)} shows who still uses it, and ${hint(`revoke ${old.id}`, flags)} ends it now.`,
    );
  }
  terminal.complain('The new token:');
  terminal.print(server.printable(line.token));
  return EXIT.ok;
}

export async function runTokenRevoke(context: CliContext, name: string, flags: TokenFlags): Promise<ExitCode> {
  const server = await TokenServer.find(context, flags.data);
  const before = await server.read();
  const tokens = tokensCalled(listTokens(before), name);
  const which = tokens.map((known) => (known.name === null ? known.id : `${known.name} (${known.id})`)).join(' and ');
  const use = describeUse(tokens, await server.members(before));
  await confirm(context, { yes: flags.yes === true }, `Revoke ${which} for good?${use}`, 'nothing was revoked');
  const ends = Object.fromEntries(tokens.map(({ token }) => [keyOf(token), ENDED]));
  const after = await server.change((state) => learn(state, { ends }, server.store.pin));
  await server.untilInForce();
  context.terminal.print(`Revoked ${which}.`);
  for (const role of SERVER_ROLES.filter((known) => after.handedOut[known] !== before.handedOut[known]))
    context.terminal.complain(`The server now hands out another token: ${hint(`show ${role}`, flags)} prints it.`);
  return EXIT.ok;
}

const hint = (args: string, { data }: TokenFlags): string => `\`${sameCluster('muster', `token ${args}`, { data })}\``;

const usersOf = (tokens: readonly KnownToken[], members: readonly MemberToken[]): string[] =>
  members.filter(({ tokenId }) => tokens.some(({ id }) => id === tokenId)).map(({ nodeId }) => nodeId);

/** Only members are known: a program that reads with a token leaves no trace. */
function describeUse(tokens: readonly KnownToken[], members: readonly MemberToken[] | null): string {
  const users = usersOf(tokens, members ?? []);
  return users.length === 0 ? '' : ` It is in use by ${someOf(users)}.`;
}

function describeGrant(text: string): string {
  const grant = grantOf(text);
  if (grant === null) return 'none: its line is faulty';
  const limits = [...(grant.services ?? []), ...(grant.nodes ?? [])];
  const roles = [...new Set(grant.roles)].map((role) =>
    role === 'agent' ? `agent of ${limits.length === 0 ? 'any service' : limits.join(', ')}` : role,
  );
  return roles.join('; ');
}
