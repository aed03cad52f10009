/**
 * Plays one pair on servers, processes and a Muster of its own, so that no pair depends on another. Its times do not
 * depend on what Muster says, so that later rules find in the recording what today's miss.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { programOf, Service, SERVER_WAIT_MS, TestServer } from '@muster/test-cluster';
import { Inbox } from '@muster/testing';
import type { Application } from './deploy/application.js';
import type { Env } from './deploy/deployment.js';
import { MUSTER_HOST } from './deploy/fleet/fleet.js';
import { LocalDeployment } from './deploy/local-deployment.js';
import type { Pair } from './pairs.js';
import type { Fault, Testbed } from './play/fault.js';
import { startLatencyPeer } from './play/latency-peer.js';
import { openWindow, whyNotWorking } from './play/measure.js';
import { play, startTestbed } from './play/player.js';
import { Strain, whyStalled } from './play/strain.js';
import { Watch } from './play/watch.js';
import type { Run } from './runs.js';
import type { Truth } from './score/cause.js';
import { whyInvalid, type Window } from './score/harm.js';
import type { Message } from './score/messages.js';
import { scoreOf } from './score/score.js';

/** Baselines judge slowdowns only after most of a minute of traffic. */
const WARM_UP_SECONDS = 60;
const FAULT_SECONDS = 45;
const WORKS_MS_MAX = 90_000;
/** Figures cover 10 s, and a closing is sent after 30 s more. A restarted member is also watched for 30 s first. */
const CLOSING_MS = { min: 45_000, max: 100_000 };

export interface PairOptions {
  /** Where the application is installed. */
  readonly folder: string;
  readonly signal: AbortSignal;
  readonly onMessage: (message: Message) => void;
  /** Runs a start when no other one runs, because it takes a whole core. */
  readonly exclusively: <T>(start: () => Promise<T>) => Promise<T>;
}

/** Rejects if the run does not count. */
export async function runPair(
  { application, fault }: Pair,
  options: PairOptions,
): Promise<{ run: Run; recording: Uint8Array }> {
  await using cleanup = new AsyncDisposableStack();
  const { testbed, server } = await setUp(application, fault, options, cleanup);
  const alertsSince = fault.hasPeer ? await startLatencyPeer(testbed, cleanup) : undefined;
  const strain = cleanup.use(new Strain());
  const before = await warmUp(testbed, fault.warmUpSeconds);
  const { held: during, ...times } = await playMeasured(testbed, fault);
  const peer = await alertsSince?.(times.beganUnixMs);
  refuse(whyInvalid(fault.harms, before, during));
  if (fault.cause !== null) {
    await recover(testbed);
    await awaitClosings(testbed);
  }
  refuse(whyStalled(strain.stallMs));
  const truth = truthOf(testbed, fault, times);
  const score = scoreOf(fault.cause, { truth, before, during }, testbed.watch.messages);
  return { run: { score, truth, before, during, load: strain.load, peer }, recording: await record(server) };
}

/** Starts servers, Muster and the application as the fault needs them, and resolves once the application works. */
export async function setUp(
  usual: Application,
  fault: Pick<Fault, 'customers' | 'programs' | 'needs' | 'hasPeer' | 'watchesKafka'>,
  options: PairOptions,
  cleanup: AsyncDisposableStack,
): Promise<{ testbed: Testbed; server: TestServer }> {
  const { folder, signal, onMessage } = options;
  const application = { ...usual, ...fault.customers, programs: fault.programs ?? usual.programs };
  const inbox = cleanup.adopt(await Inbox.open(), (one) => one.close());
  const server = cleanup.adopt(await TestServer.plan(), (one) => one.close());
  const testbed = await options.exclusively(async () => {
    signal.throwIfAborted();
    const deployment = await LocalDeployment.prepare(application, { folder, ...fault.needs }, cleanup);
    const { fleet } = deployment.parts;
    deployment.variables['MUSTER_URL'] = fleet ? `http://${MUSTER_HOST}:${server.port}` : server.url;
    deployment.variables['COORDINATOR_URL'] = `http://127.0.0.1:${server.port + 1}`;
    if (fault.hasPeer && application.hasMetrics) deployment.variables['METRICS'] = 'on';
    const kafka = fault.watchesKafka && { KAFKA_BROKERS: new URL(deployment.part('broker').url).host };
    const routes = application.isBehindGateway && routeTo(application.web, server);
    await server.startOpen(
      { MUSTER_NOTIFY_WEBHOOK_URL: inbox.url, ...kafka, ...routes },
      ...(fleet ? ['--host', '0.0.0.0'] : []),
    );
    const watch = await Watch.start({ url: server.url, inbox, onMessage, signal });
    return startTestbed({ application, deployment, watch, providerUrl: deployment.parts.provider?.url }, cleanup);
  });
  refuse(await whyNotWorking(testbed, WORKS_MS_MAX));
  return { testbed, server };
}

/** Returns the settings of a gateway that routes `/SERVICE` to the service. */
function routeTo(service: string, { home }: TestServer): Env {
  const file = join(home, 'routes.yaml');
  writeFileSync(file, JSON.stringify({ routes: [{ prefix: `/${service}`, service, allow: 'anyone' }] }));
  return { MUSTER_GATEWAY_ROUTES_FILE: file };
}

/** Resolves with how the application does without a fault. */
export async function warmUp(testbed: Testbed, seconds = WARM_UP_SECONDS): Promise<Window> {
  const sinceNow = await openWindow(testbed);
  await testbed.watch.wait(1000 * seconds);
  return sinceNow();
}

export function truthOf(testbed: Testbed, fault: Fault, times: Omit<Truth, 'keys'>): Truth {
  const nodeId = fault.program && testbed.deployment.firstOf(fault.program).nodeId;
  const { fleet } = testbed.deployment.parts;
  return {
    ...times,
    nodeId,
    keys: { ...keysOf(testbed), ...fault.keys },
    ...(fleet && { isFleet: true, nodeNames: fleet.nodeNames }),
  };
}

/** What leads up to a fault may do harm too, which is not the fault's. */
export async function playMeasured(
  testbed: Testbed,
  fault: Fault,
): Promise<Omit<Truth, 'keys'> & { readonly held: Window }> {
  const sinceNow = await openWindow(testbed);
  return play(testbed, fault, async () => {
    // Asking an instance that already serves would add a good request to its figures.
    if (fault.prepare)
      for (const instance of testbed.deployment.instances) if (instance.isStarting) await instance.ready();
    const sinceFault = fault.prepare ? await openWindow(testbed) : sinceNow;
    await testbed.watch.wait(1000 * (fault.seconds ?? FAULT_SECONDS));
    return sinceFault();
  });
}

function refuse(reason: string | null): void {
  if (reason !== null) throw new Error(reason);
}

/** An application that does not recover by itself is restarted, as its operator would do. Rejects if that fails too. */
export async function recover(testbed: Testbed): Promise<void> {
  if ((await whyNotWorking(testbed, WORKS_MS_MAX)) === null) return;
  for (const instance of testbed.deployment.instances) await instance.restart().then(() => instance.ready());
  refuse(await whyNotWorking(testbed, WORKS_MS_MAX));
}

export async function awaitClosings({ watch }: Testbed): Promise<void> {
  await watch.wait(CLOSING_MS.min);
  await watch.within(CLOSING_MS.max - CLOSING_MS.min, () => watch.isCalm);
}

function keysOf({ application, deployment }: Testbed): Truth['keys'] {
  const keys: Record<string, string[]> = { host: ['host/localhost', `host/${hostname()}`] };
  for (const name of ['database', 'broker', 'provider', 'bucket', 'statistics'] as const) {
    const part = deployment.parts[name];
    if (part) keys[name] = [`dependency/localhost:${new URL(part.url).port}`];
  }
  // NestJS appends `-server` to the name of a consumer group.
  for (const { name, service = name } of application.programs)
    keys[name] = [`service/${service}`, ...(application.broker === 'kafka' ? [`group/${name}-server`] : [])];
  return { ...keys, ...deployment.parts.fleet?.keys };
}

/** The last ten minutes. */
export async function record({ url, home }: TestServer): Promise<Uint8Array> {
  const file = join(home, 'recording');
  const command = Service.start('muster', [programOf('cli'), 'problems', '--url', url, '--record', file], {});
  if (!(await command.succeeds(SERVER_WAIT_MS))) throw new Error(`no recording: ${command.report()}`);
  return gunzipSync(readFileSync(file));
}
