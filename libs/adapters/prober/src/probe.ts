/**
 * Probes whether the process of a member exists. Reports the result and decides nothing.
 *
 * Both the probe port and the HTTP port are tried. One answer proves that the process exists. To show that it is gone
 * takes both, because a live process may have one closed: its worker died, or it shut its HTTP server.
 */
import type { ProbeTarget } from '@muster/contracts';
import { found, type ProbeFinding } from './probe-finding.js';
import { probeHttp } from './probe-http.js';
import { probePort } from './probe-port.js';
import type { Reach } from './reach.js';

/**
 * The HTTP probe starts this much later. The probe port normally answers first, which spares the main loop.
 * Milliseconds.
 */
const HEAD_START_MS = 100;

/** Event-loop turns needed to notice an established connection and read its answer. */
const READ_TURNS = 3;

/** All probes end with this one reason, because `abort` would otherwise build an error with a stack for each. */
const OVER = new Error('the probe is over');

/** Never rejects; resolves at most slightly after `timeLimitMs`. Addresses that `reach` forbids count as unknown. */
export async function probe(asked: ProbeTarget, timeLimitMs: number, reach: Reach): Promise<ProbeFinding> {
  const target = reach.within(asked);
  const limit = new AbortController();
  // Before timing out, read any answer that arrived while our own loop was busy.
  const timer = setTimeout(() => afterTurns(READ_TURNS, () => limit.abort()), timeLimitMs);
  try {
    const { probeUrl, httpUrl } = target;
    if (probeUrl === null)
      return httpUrl === null ? found('silent') : await probeHttp(target, limit.signal, reach.lookupFor(httpUrl));
    const byPort = probePort(target, limit.signal, reach.lookupFor(probeUrl));
    return httpUrl === null
      ? await byPort
      : await byBoth(byPort, () => probeHttp(target, limit.signal, reach.lookupFor(httpUrl)), limit.signal);
  } finally {
    clearTimeout(timer);
    limit.abort(OVER);
  }
}

async function byBoth(
  byPort: Promise<ProbeFinding>,
  askHttp: () => Promise<ProbeFinding>,
  signal: AbortSignal,
): Promise<ProbeFinding> {
  const first = await Promise.race([byPort, later(HEAD_START_MS, signal)]);
  if (first?.result === 'answered') return first;
  const byHttp = askHttp();
  const answered = await firstAnswer([byPort, byHttp]);
  return answered ?? together(await byPort, await byHttp);
}

/** The first that answered; null when none did. */
function firstAnswer(findings: readonly Promise<ProbeFinding>[]): Promise<ProbeFinding | null> {
  const answers = findings.map(async (finding) => {
    const { result, mainLagMs } = await finding;
    if (result !== 'answered') throw new Error('no answer');
    return found(result, mainLagMs);
  });
  return Promise.any(answers).catch(() => null);
}

/** Combines the results of two addresses when neither answered. */
function together(one: ProbeFinding, other: ProbeFinding): ProbeFinding {
  if (one.result === 'refused' && other.result === 'refused') return found('refused');
  return one.result === 'accepted' || other.result === 'accepted' ? found('accepted') : found('silent');
}

function later(delayMs: number, signal: AbortSignal): Promise<null> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(null), delayMs);
    signal.addEventListener('abort', () => {
      clearTimeout(timer);
      resolve(null);
    });
  });
}

function afterTurns(count: number, run: () => void): void {
  if (count === 0) run();
  else setImmediate(() => afterTurns(count - 1, run));
}
