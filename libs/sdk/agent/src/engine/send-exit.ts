/** Reports to every coordinator how a process has ended, or that a job is still running. */
import { withinMs } from '@muster/base';
import type { ExitReport, RunReport } from '@muster/contracts';
import { ClientTls, type ClientTlsOptions, exchange } from '@muster/net';
import { discover, type Seeds } from '../lane/discovery.js';
import { relayIn } from '../lane/relay-address.js';
import { withVia } from './messages.js';

export interface ExitDelivery<Report = ExitReport | RunReport> {
  readonly report: Report;
  /** These are the coordinators' base URLs, each ending with a slash. */
  readonly coordinators: readonly string[];
  /** The seeds are asked for the coordinators if no coordinator is known yet. */
  readonly seeds?: Seeds | undefined;
  readonly token: string | undefined;
  readonly tls: ClientTlsOptions | undefined;
}

/** Tells a worker thread to deliver an exit report, and to set `done` to 1 afterwards. */
export interface ExitJob extends ExitDelivery {
  readonly kind: 'exit';
  readonly done: Int32Array;
}

/** Tells a worker thread to keep reporting a job's run until it gets an `ExitJob`. */
export interface RunJob extends ExitDelivery<RunReport> {
  readonly kind: 'run';
}

const RUN_REPORT_EVERY_MS = 5000;
const ANSWER_MS_MAX = 500;
/** Once one coordinator has answered, the other coordinators get this much more time. */
const OTHERS_MS_MAX = 100;

/** Sends the report, and never rejects. */
export async function sendExit({ report, coordinators, seeds, token, tls }: ExitDelivery): Promise<void> {
  const isKnown = coordinators.length > 0 || seeds === undefined;
  const urls = isKnown
    ? coordinators
    : (await discover(seeds, { token, tls, timeoutMs: ANSWER_MS_MAX, isForOneRequest: true })).urls;
  const answers = urls.map(async (url) =>
    exchange(new URL('state' in report ? 'cluster/runs' : 'cluster/exits', url), {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      token,
      body: JSON.stringify(withWay(report, url)),
      tls: new ClientTls(tls).connect(),
      timeoutMs: ANSWER_MS_MAX,
      bytesMax: 4096,
    }),
  );
  await Promise.any(answers).catch(() => undefined);
  await withinMs(Promise.allSettled(answers), OTHERS_MS_MAX);
}

/** A run that goes on names the gateway that relays its report, so that an outage of that way is not taken for a kill. */
function withWay(report: ExitDelivery['report'], url: string): ExitDelivery['report'] {
  if (!('state' in report) || report.state !== 'running') return report;
  const via = relayIn(url)?.gateway;
  return via === undefined ? report : { ...report, tags: withVia(report.tags ?? {}, via) };
}

/** Reports now and every few seconds that this process still runs. Returns a function that ends the reports. */
export function keepReportingRun({ report, ...destination }: ExitDelivery<RunReport>): () => void {
  const send = (): void => {
    const run = { ...report.run, ageMs: Math.round(1000 * process.uptime()) };
    void sendExit({ ...destination, report: { ...report, run } });
  };
  const timer = setInterval(send, RUN_REPORT_EVERY_MS).unref();
  send();
  return () => clearInterval(timer);
}
