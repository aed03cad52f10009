/** Plays situations together, with real processes and `muster server`, and counts the messages about each. */
import { setMaxListeners } from 'node:events';
import { writeFileSync } from 'node:fs';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { TestServer } from '@muster/test-cluster';
import { Inbox } from '@muster/testing';
import { machineConditions } from '../conditions.js';
import type { Application } from '../corpus/deploy/application.js';
import { withInstalled } from '../corpus/deploy/install.js';
import { LocalDeployment } from '../corpus/deploy/local-deployment.js';
import { requireServers, startServer } from '../corpus/deploy/servers.js';
import { printMessage, Watch } from '../corpus/play/watch.js';
import { record } from '../corpus/run-pair.js';
import { isOpen, type Message } from '../corpus/score/messages.js';
import { printLine } from '../progress.js';
import type { BenchReport, BenchResult } from '../report.js';
import { Internet } from './internet.js';
import { INGRESS, OUTAGES } from './outages.js';
import { Scene, type Situation } from './scene.js';
import { SITUATIONS } from './situations.js';

/** In seconds. The traffic of the situations fits into one recording. */
const PLAYS = {
  situations: { situations: SITUATIONS, steady: 90, seconds: 490 },
  outages: { situations: OUTAGES, steady: 180, seconds: 90 },
  ingress: { situations: [INGRESS], steady: 12_600, seconds: 180 },
};

export interface OrdinaryOptions {
  readonly play: keyof typeof PLAYS;
  readonly steady?: number;
  readonly record?: string;
}

/** The scenes send the requests. */
const townOf = (situations: readonly Situation[]): Application => ({
  name: 'town',
  source: 'benchmarks/applications/town',
  programs: situations.flatMap(({ programs, laterPrograms = [] }) => [...programs, ...laterPrograms]),
  instances: 1,
  env: { NODE_ENV: 'production', MUSTER_SERVICE_VERSION: '1.0.0' },
  database: 'postgres',
  broker: 'redis',
  web: 'front',
  requestsPerSecond: 0,
  request: () => ({ path: '/' }),
  badRequests: [],
});

function resultsOf(scenes: readonly Scene[], messages: readonly Message[], fromUnixMs: number): BenchResult[] {
  const sent = messages.flatMap(({ atUnixMs, problems }) =>
    problems.filter(isOpen).map((one) => ({ ...one, atUnixMs })),
  );
  const byScene = Map.groupBy(sent, ({ key }) => scenes.find((one) => one.owns(key)));
  return [...scenes, undefined].flatMap((scene) => {
    const { critical = [], warning = [] } = Object.groupBy(byScene.get(scene) ?? [], ({ severity }) => severity);
    const row = { case: scene?.situation.name ?? 'anything else', unit: '', n: 1 };
    return [
      ...(scene ? [{ ...row, metric: 'good answers', n: scene.answers.count, value: scene.answers.good }] : []),
      { ...row, metric: 'pages', value: critical.length },
      { ...row, metric: 'warnings', value: warning.length },
      ...critical.slice(0, 1).map(({ atUnixMs }) => ({
        ...row,
        metric: 'first page after',
        unit: 's',
        value: (atUnixMs - fromUnixMs) / 1000,
      })),
    ];
  });
}

export function ordinary({ play, steady = PLAYS[play].steady, record: file }: OrdinaryOptions): Promise<BenchReport> {
  const { situations, seconds } = PLAYS[play];
  const town = townOf(situations);
  requireServers([town]);
  // A path that cannot be written is refused before the play.
  if (file !== undefined) writeFileSync(file, '', { flag: 'a' });
  return withInstalled(town, async (folder) => {
    await using cleanup = new AsyncDisposableStack();
    const inbox = cleanup.adopt(await Inbox.open(), (one) => one.close());
    const server = cleanup.adopt(await TestServer.plan(), (one) => one.close());
    const [internet, end] = [new Internet(), new AbortController()];
    setMaxListeners(0, end.signal);
    const deployment = await LocalDeployment.prepare(town, { folder }, cleanup);
    Object.assign(deployment.variables, {
      MUSTER_URL: server.url,
      INTERNET_PORT: String(await internet.listen(cleanup)),
    });
    await server.startOpen({ MUSTER_NOTIFY_WEBHOOK_URL: inbox.url });
    const watch = await Watch.start({ url: server.url, inbox, onMessage: printMessage });
    const scenes: Scene[] = [];
    for (const situation of situations) {
      const database = situation.hasOwnDatabase ? await startServer('postgres', cleanup) : deployment.parts.database;
      const scene = new Scene(situation, { deployment, internet, musterUrl: server.url, signal: end.signal }, database);
      for (const { name } of situation.programs) scene.serving.push(await scene.start(name));
      scenes.push(scene);
    }
    cleanup.defer(() => end.abort());
    cleanup.use(setInterval(() => scenes.forEach((one) => one.visit()), 1000));
    printLine(`ordinary: ${steady} s of steady traffic, then ${seconds} s of ${play}; the page is at ${server.url}`);
    // Other people's servers run in this process, so its stalls are real outages.
    const stalls = monitorEventLoopDelay({ resolution: 100 });
    stalls.enable();
    await watch.wait(1000 * steady);
    const fromUnixMs = Date.now();
    await Promise.all([
      watch.wait(1000 * seconds),
      ...scenes.map(async (one) => one.situation.play?.(one) ?? (one.isOn = true)),
    ]);
    stalls.disable();
    const results = resultsOf(scenes, watch.messages, fromUnixMs);
    if (file !== undefined) writeFileSync(file, await record(server));
    return {
      bench: 'ordinary',
      conditions: {
        ...machineConditions(),
        play,
        steady: `${steady} s`,
        'longest stall': `${(stalls.max / 1e9).toFixed(1)} s`,
      },
      results,
    };
  });
}
