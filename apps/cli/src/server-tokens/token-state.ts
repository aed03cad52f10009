/**
 * The rules for a server's own tokens. Pure except for hashing.
 *
 * The file `roles` alone says which tokens a server accepts, and people may edit it. The ledger says what commands have
 * done. It only grows, and an end can only become earlier, so servers can merge their ledgers in any order.
 */
import { listedLines } from '@muster/config/values';
import { withoutPin, withPin } from '@muster/net';
import { digestOf, grantOf, idOfToken } from '@muster/service-host/tokens';
import { SERVER_ROLES, type ServerRole } from '../local-cluster/server-tokens.js';

/** A line of `roles`. */
export interface TokenLine {
  /** Roles and limits, such as `agent,service:billing`. */
  readonly grant: string;
  readonly token: string;
}

export interface Ledger {
  /** The tokens that were made for all servers, and have not ended. */
  readonly issued: readonly TokenLine[];
  /** When tokens stop being accepted, by their digests. Milliseconds since 1970, or `ENDED`. */
  readonly ends: Readonly<Record<string, number>>;
}

export interface TokenState {
  /** The text of `roles`. */
  readonly roles: string;
  /** The tokens in the files beside it, which are the ones that the server hands out. */
  readonly handedOut: Readonly<Partial<Record<ServerRole, string>>>;
  readonly ledger: Ledger;
}

export interface KnownToken extends TokenLine {
  readonly id: string;
  /** Null for a line that somebody wrote without `name:`. */
  readonly name: string | null;
  /** Null unless it is being replaced. */
  readonly endsAtUnixMs: number | null;
}

/** The end of a token that is over, whatever a clock says. */
export const ENDED = 0;
export const EMPTY_LEDGER: Ledger = { issued: [], ends: {} };

export const keyOf = (token: string): string => digestOf(token).toString('hex');
export const isSameToken = (a: string | undefined, b: string): boolean =>
  a !== undefined && withoutPin(a) === withoutPin(b);

export function linesIn(roles: string): TokenLine[] {
  return listedLines(roles).flatMap(({ text }) => {
    const [grant = '', token] = text.split(/\s+/);
    return token === undefined ? [] : [{ grant, token }];
  });
}

export function listTokens({ roles, handedOut, ledger }: TokenState): KnownToken[] {
  return linesIn(roles).map((line) => {
    const endsAtUnixMs = ledger.ends[keyOf(line.token)] ?? null;
    const role = SERVER_ROLES.find(
      (name) => isSameToken(handedOut[name], line.token) || (endsAtUnixMs !== null && line.grant === name),
    );
    return { ...line, id: idOfToken(line.token), name: role ?? grantOf(line.grant)?.name ?? null, endsAtUnixMs };
  });
}

/** Adds the lines that `roles` lacks, at this server only. With a pin, they are written with it. */
export function withLines(state: TokenState, lines: readonly TokenLine[], pin: string | null): TokenState {
  const known = new Set(linesIn(state.roles).map(({ token }) => keyOf(token)));
  const added = lines
    .filter(({ token }) => !known.has(keyOf(token)))
    .map(({ grant, token }) => `${grant} ${withPin(withoutPin(token), pin)}\n`);
  if (added.length === 0) return state;
  const lineFeed = state.roles === '' || state.roles.endsWith('\n') ? '' : '\n';
  return { ...state, roles: `${state.roles}${lineFeed}${added.join('')}` };
}

/**
 * Takes in what a command or another server has done. A token is written to `roles` only when the ledger first hears of
 * it, so a line that somebody has deleted stays deleted.
 */
export function learn(state: TokenState, news: Partial<Ledger>, pin: string | null): TokenState {
  const ends = { ...state.ledger.ends };
  for (const [key, atUnixMs] of Object.entries(news.ends ?? {})) ends[key] = Math.min(atUnixMs, ends[key] ?? atUnixMs);
  const known = new Set(state.ledger.issued.map(({ token }) => keyOf(token)));
  const fresh = (news.issued ?? []).filter(({ token }) => !known.has(keyOf(token)) && ends[keyOf(token)] !== ENDED);
  return { ...withLines(state, fresh, pin), ledger: { issued: [...state.ledger.issued, ...fresh], ends } };
}

/** Takes out the tokens that have ended, and hands out for each role a token that is accepted and lasts, if any is. */
export function settle({ roles, handedOut, ledger }: TokenState, nowUnixMs: number): TokenState {
  const ends = Object.fromEntries(Object.entries(ledger.ends).map(([key, at]) => [key, at <= nowUnixMs ? ENDED : at]));
  const hasEnded = ({ token }: TokenLine): boolean => ends[keyOf(token)] === ENDED;
  const kept = roles
    .split(/(?<=\n|\r(?!\n))/)
    .filter((line) => !linesIn(line).some(hasEnded))
    .join('');
  const lasting = linesIn(kept).filter(({ token }) => ends[keyOf(token)] === undefined);
  const current = SERVER_ROLES.flatMap((role) => {
    const line =
      lasting.find(({ token }) => isSameToken(handedOut[role], token)) ??
      lasting.findLast(({ grant }) => grant === role);
    return line === undefined ? [] : [[role, line.token] as const];
  });
  const issued = ledger.issued.filter((line) => !hasEnded(line));
  return { roles: kept, handedOut: Object.fromEntries(current), ledger: { issued, ends } };
}

/** The roles for which a settled state has no token to hand out. */
export const missingRoles = ({ handedOut }: TokenState): ServerRole[] =>
  SERVER_ROLES.filter((role) => handedOut[role] === undefined);

/** Equal at servers that have heard of the same commands. */
export function fingerprintOf({ issued, ends }: Ledger): string {
  const facts = [...issued.map(({ token }) => keyOf(token)), ...Object.entries(ends).map((end) => end.join())];
  return keyOf(facts.toSorted().join());
}
