/** Child processes of a drill or a benchmark: started, waited for, and stopped by pid whatever happens. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { TestProcess } from '@muster/testing';

/** The repository, seen from `src` and from `dist`. */
export const ROOT = resolve(import.meta.dirname, '..', '..', '..', '..');

export type App = 'cli' | 'consumer' | 'coordinator' | 'gateway' | 'producer';
/** The program of an app. `build`: the folder it was built in, ours or that of a past release. */
export const programOf = (app: App, build = ROOT): string => join(build, 'apps', app, 'dist', 'main.js');

/** Shared test servers and the developer's settings are not inherited: a service would find another one's data. */
const isForeign = (name: string): boolean =>
  /^(MUSTER|OTEL)_/.test(name) || ['KAFKA_BROKERS', 'DATABASE_URL', 'REDIS_URL'].includes(name);
const inherited = () => Object.fromEntries(Object.entries(process.env).filter(([name]) => !isForeign(name)));

/** A named process that runs in the repository, without the developer's settings. */
export class Service extends TestProcess {
  private constructor(
    readonly name: string,
    command: string,
    args: readonly string[],
    env: Readonly<Record<string, string>>,
  ) {
    super(command, args, { cwd: ROOT, env: { ...inherited(), ...env } });
  }

  static start(name: string, args: readonly string[], env: Readonly<Record<string, string>>): Service {
    return Service.run(name, process.execPath, args, env);
  }

  /** Starts in a new network namespace, isolated until it gets a `Link`. */
  static startApart(name: string, args: readonly string[], env: Readonly<Record<string, string>>): Service {
    return Service.run(name, 'unshare', ['--net', process.execPath, ...args], env);
  }

  /** Any other program. */
  static run(name: string, command: string, args: readonly string[], env: Readonly<Record<string, string>>): Service {
    return new Service(name, command, args, env);
  }
}

/** Polls until `probe` answers something other than undefined; says what it waited for when it gives up. */
export async function until<T>(
  what: string,
  timeoutMs: number,
  probe: () => Promise<T | undefined>,
  everyMs = 50,
): Promise<T> {
  const giveUpAt = performance.now() + timeoutMs;
  for (;;) {
    const answer = await probe().catch(() => undefined);
    if (answer !== undefined) return answer;
    if (performance.now() > giveUpAt) throw new Error(`gave up after ${timeoutMs} ms waiting for ${what}`);
    await new Promise((wake) => setTimeout(wake, everyMs));
  }
}

export const scratchFolder = (name: string): string => mkdtempSync(join(tmpdir(), `muster-${name}-`));
