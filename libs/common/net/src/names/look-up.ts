/**
 * One lookup of a name, with the result that `getaddrinfo` would give.
 *
 * `getaddrinfo` itself cannot be cancelled, and a process runs only two at a time. Two names that go unanswered would
 * therefore hold up all other lookups. So the hosts file and the name servers are asked directly, and the system only
 * for a name that they deny at once.
 */
import dns from 'node:dns';
import { hostname } from 'node:os';
import type { AskNameServers } from './name-servers.js';
import { candidatesOf, type SystemNames } from './system-files.js';

/** Rejects with the code `ENOTFOUND` if the name does not exist, and with another one if that is not known. */
export type LookUp = (name: string) => Promise<Found>;

export interface Found {
  readonly addresses: readonly string[];
  /** True only if that is known. */
  readonly isFromNameServer: boolean;
}

export interface NameSources {
  readonly readSystem: () => SystemNames | null;
  readonly askNameServers: AskNameServers;
  readonly askSystem: LookUp;
}

/** Name servers that took longer would keep the system waiting too. Milliseconds. */
const QUICK_MS = 500;
/** The names of multicast DNS, which no name server knows. */
const MULTICAST = /^[^.]+\.local\.?$/;

export const unanswered = (name: string): Error =>
  Object.assign(new Error(`EAI_AGAIN: no name server answers for ${name}`), { code: 'EAI_AGAIN', hostname: name });

export const askSystem: LookUp = (name) =>
  new Promise((resolve, reject) =>
    dns.lookup(name, { all: true }, (error, found) =>
      error ? reject(error) : resolve({ addresses: found.map(({ address }) => address), isFromNameServer: false }),
    ),
  );

export function lookUpBy(sources: NameSources): LookUp {
  let previous: Promise<unknown> = Promise.resolve();
  /** Other sources may be slow, so they get one lookup at a time, and the process keeps the other for its own work. */
  const askInTurn: LookUp = (name) => {
    const found = previous.then(() => sources.askSystem(name));
    previous = found.catch(() => undefined);
    return found;
  };
  return async (name) => {
    const system = sources.readSystem();
    if (system === null) return askInTurn(name);
    const listed = system.hosts.get(name.toLowerCase());
    if (listed !== undefined) return { addresses: listed, isFromNameServer: false };
    if (system.hasOtherSources && (MULTICAST.test(name) || name === hostname())) return askInTurn(name);
    const beganMs = performance.now();
    const found = await search(name, system, sources.askNameServers);
    if (typeof found !== 'string') return { addresses: found, isFromNameServer: true };
    if (performance.now() - beganMs < QUICK_MS && found !== 'silent')
      return system.hasOtherSources ? askInTurn(name) : sources.askSystem(name);
    if (found !== 'unknown') throw unanswered(name);
    throw Object.assign(new Error(`ENOTFOUND: no name server knows ${name}`), { code: 'ENOTFOUND', hostname: name });
  };
}

/** Like glibc, it goes on after an error. After silence it tries only the name as it is written. */
async function search(name: string, system: SystemNames, ask: AskNameServers): ReturnType<AskNameServers> {
  let worst: 'unknown' | 'failed' | 'silent' = 'unknown';
  for (const candidate of candidatesOf(name, system.search)) {
    if (worst === 'silent' && candidate !== name) continue;
    const found = await ask(candidate);
    if (typeof found !== 'string') return found;
    if (worst !== 'silent' && found !== 'unknown') worst = found;
  }
  return worst;
}
