/** Compares what each caller has got with what the twin has got in the same time. */
import { type Period, type Result, ROUTED_WAYS, type Way, WAYS } from './callers.js';

export interface Expectation {
  /** How often members have come or gone. A caller that polls learns of each a little later than the twin. */
  readonly changeCount: number;
  /** No request that the router may resend fails. */
  readonly isLossless?: boolean;
  /** Ways whose losses the event explains, such as those through a gateway that is stopped. */
  readonly excused?: readonly Way[];
}

/** The requests to the shop in the two seconds that HAProxy's checks and a kubelet's probes need. */
const LATE_COUNT = 20;
const RSS_BYTES_MAX = 400 * 2 ** 20;

const countFailed = (results: readonly Result[], name: string): number =>
  results.filter(({ service, error }) => service === name && error !== undefined).length;

/** One line for each property that a caller breaks. */
export function listBreaches(periods: ReadonlyMap<Way, Period>, expectation: Expectation): string[] {
  const twinFailed = countFailed(periods.get('twin')?.results ?? [], 'shop');
  return WAYS.flatMap((way) => {
    const period = periods.get(way) ?? null;
    if (period === null) return [`Guest: the event loop of ${way} no longer turns`];
    const { results, rssBytes } = period;
    const strayed = results.filter(({ service, answeredBy }) => answeredBy?.startsWith(`${service} `) === false);
    const breaches = [
      results.length === 0 && `No worse: ${way} has sent nothing`,
      rssBytes > RSS_BYTES_MAX && `Guest: ${way} has grown to ${rssBytes} bytes`,
      strayed.length > 0 &&
        `Right service: ${way} gets ${strayed.length} answers such as ${JSON.stringify(strayed[0])}`,
    ];
    if (expectation.excused?.includes(way) === true) return breaches.filter((text) => text !== false);
    const [failed, failedBeside] = [countFailed(results, 'shop'), countFailed(results, 'stock')];
    const errors = [...new Set(results.flatMap(({ error }) => error ?? []))].slice(0, 3).join('; ');
    return [
      ...breaches,
      failed > allowanceOf(way, twinFailed, expectation) &&
        `No worse: ${way} loses ${failed} requests, and the twin ${twinFailed} (${errors})`,
      failedBeside > 0 && `Contained: ${way} loses ${failedBeside} requests to the other service (${errors})`,
    ].filter((text) => text !== false);
  });
}

function allowanceOf(way: Way, twinFailed: number, { changeCount, isLossless = false }: Expectation): number {
  if (isLossless && ROUTED_WAYS.some((routed) => routed === way)) return 0;
  return twinFailed + 3 * Math.sqrt(twinFailed) + changeCount * LATE_COUNT;
}

/** The node ids that have answered a caller's requests to the shop, sorted. */
export const listAnswering = (period: Period | undefined): string[] =>
  [
    ...new Set(
      period?.results.flatMap(({ service, answeredBy }) =>
        service === 'shop' ? (answeredBy?.split(' ')[1] ?? []) : [],
      ),
    ),
  ].toSorted();
