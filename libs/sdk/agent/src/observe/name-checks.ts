/**
 * Finds out whether the name servers still answer for other names, while the lookups of some names fail. The calls that
 * succeed cannot show that, because they may use connections that were opened long ago.
 */
import { Resolver } from 'node:dns/promises';
import { isIP } from 'node:net';
import type { CallReport } from '@muster/contracts';

/** Resolves to true if a name server answers with an address for the name. Never rejects. */
export type AskNameServer = (name: string) => Promise<boolean>;

const NAMES_MAX = 3;
const ASK_EVERY_MS = 5000;
const TIMEOUT_MS = 1000;

/** Asks the name servers directly, so that the question needs no thread of the pool, and no hosts file answers it. */
export const askNameServer: AskNameServer = async (name) => {
  try {
    return (await new Resolver({ timeout: TIMEOUT_MS, tries: 1 }).resolve4(name)).length > 0;
  } catch {
    return false;
  }
};

/** Returns the host name that a call goes to, or undefined if reaching it takes no name server. */
function findName({ to }: CallReport): string | undefined {
  const name = /^[a-z]+:\/\/([\w.-]+):\d+$/.exec(to)?.[1];
  return name === undefined || name === 'localhost' || isIP(name) !== 0 ? undefined : name;
}

export class NameChecks {
  private resolved = new Set<string>();
  private askedAtMs = -Infinity;

  constructor(private readonly ask: AskNameServer = askNameServer) {}

  /** Sets `isResolved` on the calls whose names were answered. Nothing is asked while no lookup fails. */
  addTo(calls: readonly CallReport[], isDirect: (call: CallReport) => boolean, nowMs: number): readonly CallReport[] {
    if (!calls.some(({ step }) => step === 'lookup')) {
      this.resolved.clear();
      this.askedAtMs = -Infinity;
      return calls;
    }
    const working = calls.filter((call) => (call.step ?? call.failures) === undefined && isDirect(call));
    if (nowMs - this.askedAtMs >= ASK_EVERY_MS) this.check(working, nowMs);
    const isResolved = (call: CallReport): boolean => working.includes(call) && this.resolved.has(findName(call) ?? '');
    return calls.map((call) => (isResolved(call) ? { ...call, isResolved: true } : call));
  }

  private check(working: readonly CallReport[], nowMs: number): void {
    const names = [...new Set(working.flatMap((call) => findName(call) ?? []))].slice(0, NAMES_MAX);
    this.askedAtMs = nowMs;
    this.resolved = new Set(names.filter((name) => this.resolved.has(name)));
    for (const name of names)
      void this.ask(name).then((isAnswered) => {
        if (this.askedAtMs !== nowMs) return;
        if (isAnswered) this.resolved.add(name);
        else this.resolved.delete(name);
      });
  }
}
