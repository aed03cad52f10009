/** Whether the first message about each failure of the shop names its cause, how soon, and how many follow. */
import { machineConditions } from '../conditions.js';
import type { Testbed } from '../corpus/play/fault.js';
import { printMessage, Watch } from '../corpus/play/watch.js';
import { simulatedIncidents } from '../incident-simulation.js';
import { printLine } from '../progress.js';
import type { BenchReport, BenchResult } from '../report.js';
import { type Failure, FAILURES, failuresNamed } from './failures.js';
import { withShopAndCluster } from './local-shop.js';
import { type PeerNotification, requirePeer, withPeer } from './prometheus.js';
import { becomesCalm, CALM_MS_MAX, faultsOf, outcomeOf, withCalmShop } from './promises.js';

/** These shorten the pause between two failures. */
const SETTINGS = { MUSTER_PROBLEMS_CLOSE_AFTER_MS: '3000', MUSTER_STABILISATION_PERIOD_MS: '8000' };
/** Two scrapes, an evaluation, and Alertmanager's `group_wait`. */
const PEER_MS_MAX = 75_000;
const PEER = 'Prometheus';
const RESTART = 'rolling-restart';

export interface IncidentOptions {
  readonly quietSeconds: number;
  readonly peer: boolean;
  readonly fleets: number;
  readonly only?: readonly string[];
  readonly simulated?: boolean;
}

type Sent = () => PeerNotification[];

export async function incidents(options: IncidentOptions): Promise<BenchReport> {
  const results = options.simulated ? [] : await played(options);
  if (options.fleets > 0 && options.only === undefined) results.push(...simulatedIncidents(options));
  return { bench: 'incidents', conditions: machineConditions(), results };
}

function played({ only, peer, quietSeconds }: IncidentOptions): Promise<BenchResult[]> {
  const failures = only === undefined ? FAILURES : failuresNamed(only.filter((id) => id !== RESTART));
  if (peer) requirePeer();
  return withShopAndCluster(SETTINGS, async (shop, { group, inbox }) => {
    if (peer) shop.variables['METRICS'] = 'on';
    const watch = await Watch.start({ url: group.urls[0] ?? '', inbox, onMessage: printMessage });
    const results: BenchResult[] = [];
    const measure = async (name: string, rowsOf: (sent?: Sent) => Promise<BenchResult[]>): Promise<void> => {
      printLine(`incidents: ${name}`);
      const rows = await (peer ? withPeer(shop, rowsOf) : rowsOf());
      for (const row of rows) printLine(`  ${row.peer ?? 'Muster'}, ${row.metric}: ${row.value ?? 'none'}`);
      results.push(...rows);
    };
    await withCalmShop(shop, watch, async (testbed) => {
      for (const failure of failures) await measure(failure.name, (sent) => play(testbed, failure, sent));
      if (only?.includes(RESTART) ?? true)
        await measure('a rolling restart', (sent) => silence(testbed, quietSeconds, sent));
    });
    return results;
  });
}

const rowsFor =
  (name: string, peer?: string) =>
  (metric: string, value: number | undefined, unit = 'count'): BenchResult => ({
    case: name,
    metric,
    unit,
    n: 1,
    ...(value !== undefined && { value }),
    ...(peer && { peer }),
  });

async function silence(testbed: Testbed, seconds: number, sent?: Sent): Promise<BenchResult[]> {
  const name = `a rolling restart, then ${seconds} s of ordinary errors`;
  const { deployment, watch } = testbed;
  watch.reset();
  for (const instance of deployment.instances) {
    await instance.restart();
    await instance.ready();
    if (!(await watch.within(CALM_MS_MAX, () => watch.areHealthy([instance.nodeId]))))
      throw new Error(`${instance.nodeId} did not come back.`);
  }
  await watch.wait(seconds * 1000);
  await becomesCalm(testbed);
  const ours = rowsFor(name)('false alarms', watch.messages.length);
  return sent ? [ours, rowsFor(name, PEER)('false alarms', sent().length)] : [ours];
}

async function play(testbed: Testbed, failure: Failure, sent?: Sent): Promise<BenchResult[]> {
  const alerts = (): string[] => [...new Set(sent?.().flatMap((one) => one.alerts))];
  const isPointedAt = (): boolean => alerts().some((one) => failure.alert?.test(one));
  const outcome = await outcomeOf(testbed, failure, sent && (() => testbed.watch.within(PEER_MS_MAX, isPointedAt)));
  for (const fault of faultsOf(outcome)) printLine(`  missed: ${fault}`);
  for (const title of outcome.unsent) printLine(`  listed, never sent: ${title}`);
  for (const alert of alerts()) printLine(`  alert: ${alert}`);
  const [ours, theirs] = [rowsFor(failure.name), rowsFor(failure.name, PEER)];
  const rows = [
    ours('first message', outcome.firstAfterMs === null ? undefined : outcome.firstAfterMs / 1000, 's'),
    ours('names the cause', Number(outcome.misses.length === 0), '1 = yes'),
    ours('problems', outcome.problems.length),
    ours('problems listed, never sent', outcome.unsent.length),
    ours('messages', outcome.messageCount),
    ours('calm after the repair', Number(outcome.hasRecovered), '1 = yes'),
  ];
  if (sent === undefined) return rows;
  const [first] = sent();
  return [
    ...rows,
    theirs('first message', first && (first.atUnixMs - outcome.beganUnixMs) / 1000, 's'),
    theirs('any alert points at the cause', Number(isPointedAt()), '1 = yes'),
    theirs('alerts', alerts().length),
  ];
}
