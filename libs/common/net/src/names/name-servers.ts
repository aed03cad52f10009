/** Asks the name servers from the event loop, by c-ares. An unanswered question takes a socket, and no thread. */
import { Resolver } from 'node:dns/promises';
import { withinMs } from '@muster/base';

/** The addresses of a full name, IPv4 first. `silent`: no server answered. `failed`: one answered with an error. */
export type AskNameServers = (name: string) => Promise<readonly string[] | 'unknown' | 'failed' | 'silent'>;

/** The wait doubles with each try, so a silent server is given up after about 7 s. */
const TRIES = { timeout: 1000, tries: 3 };
/** How long an answer about IPv4 waits for that about IPv6, which some servers never answer (RFC 8305). Milliseconds. */
const IPV6_WAIT_MS = 50;

/** `servers` replaces those of `resolv.conf`. */
export async function askNameServers(name: string, servers?: readonly string[]): ReturnType<AskNameServers> {
  // A new resolver reads `resolv.conf` again, has no cache, and shares no failure with other names.
  const resolver = new Resolver(TRIES);
  if (servers !== undefined) resolver.setServers(servers);
  const codes: string[] = [];
  const orNone = (asked: Promise<string[]>): Promise<string[]> =>
    asked.catch((error: NodeJS.ErrnoException) => (codes.push(error.code ?? ''), []));
  const [askedFour, askedSix] = [orNone(resolver.resolve4(name)), orNone(resolver.resolve6(name))];
  const four = await askedFour;
  const isSettled = four.length > 0 || codes.includes('ENOTFOUND');
  const six = await (isSettled ? withinMs(askedSix, IPV6_WAIT_MS) : askedSix);
  const addresses = [...four, ...(six ?? [])];
  resolver.cancel();
  if (addresses.length > 0) return addresses;
  if (codes.includes('ETIMEOUT')) return 'silent';
  return codes.every((code) => ['ENOTFOUND', 'ENODATA', 'EBADNAME'].includes(code)) ? 'unknown' : 'failed';
}
