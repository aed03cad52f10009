/** Simulates a day of a service whose members are all alike, so that any verdict against one member is wrong. */
import { Traffic } from './traffic.js';

const DAY_MS = 86_400_000;
const INCIDENTS = 24;
/** Requests between two incidents are few, so that a day can be simulated; incidents have up to 300 a second. */
const CALM_PER_SECOND = 0.5;

/** The requests of the day, and the first wrong verdict, if any. */
export function serviceDay(seed: number): { requests: number; wrong: string | null } {
  const members = [2, 2, 3, 4, 4, 8][seed % 6] as number;
  const traffic = new Traffic(members, seed);
  const { unit, router } = traffic;
  const oneOf = <T>(...values: T[]): T => values[Math.floor(unit() * values.length)] as T;
  const [errorRate, slowRate, meanMs] = [oneOf(0.001, 0.01, 0.02, 0.05), oneOf(0, 0.002, 0.02), oneOf(2, 10, 80)];
  const isSticky = seed % 5 === 0;
  const day = { requests: 0, wrong: null as string | null };
  traffic.onFindings = (findings) => {
    if (findings.length === 0) return;
    const wronged = router
      .routingStates(traffic.nowMs)
      .find(({ tier, isHalfOpen }) => tier !== 'routable' || isHalfOpen);
    if (wronged !== undefined)
      day.wrong ??= `seed ${seed} at ${Math.round(traffic.nowMs)} ms: ${JSON.stringify(findings)}`;
  };
  const run = (durationMs: number, perSecond: number, shareAt: (member: number, nowMs: number) => number, bad = 0) => {
    const badStatus = oneOf(400, 500, 500);
    const caller = (): string => (unit() < bad ? 'bad' : `caller-${Math.floor(unit() * 200)}`);
    const { requests } = traffic.run(durationMs, {
      perSecond,
      ...(isSticky ? { caller } : {}),
      answer: (member, nowMs, key) => {
        if (isSticky ? key === 'bad' : unit() < bad) return { status: badStatus, latencyMs: 1 };
        if (unit() < shareAt(member, nowMs)) return { status: 500, latencyMs: 1 + unit() };
        return { status: 200, latencyMs: -Math.log(unit()) * meanMs * (unit() < slowRate ? 50 : 1) };
      },
    });
    for (const count of requests) day.requests += count;
  };
  const ordinary = (): number => errorRate;
  for (let incident = 1; incident <= INCIDENTS; incident++) {
    const perSecond = oneOf(10, 100, 300);
    run(3000, perSecond, ordinary);
    const kind = oneOf('bursts', 'bad caller', 'outage');
    if (kind === 'bad caller') run(20_000, perSecond, ordinary, oneOf(0.1, 0.3, 0.9));
    else if (kind === 'bursts') {
      const [share, burstMs] = [oneOf(0.2, 0.5, 1), oneOf(50, 200, 1000)];
      run(15_000, perSecond, (_, nowMs) => (nowMs % (3 * burstMs) < burstMs ? share : errorRate));
    } else {
      // Each member loses the database, and finds it again, up to 200 ms later than the others.
      const fromMs = Array.from({ length: members }, () => traffic.nowMs + unit() * 200);
      const outageMs = oneOf(500, 3000, 15_000);
      run(outageMs + 3000, perSecond, (member, nowMs) => {
        const sinceMs = nowMs - (fromMs[member] as number);
        return sinceMs >= 0 && sinceMs < outageMs ? 1 : errorRate;
      });
    }
    run((incident * DAY_MS) / INCIDENTS - traffic.nowMs, CALM_PER_SECOND, ordinary);
  }
  return day;
}
