/** Counts the messages about a healthy service whose times vary. A real slowdown follows, which must still be named. */
import { setTimeout as sleep } from 'node:timers/promises';
import { TestServer } from '@muster/test-cluster';
import { Inbox } from '@muster/testing';
import { machineConditions } from '../conditions.js';
import { ARCHIVE, documentPath } from '../corpus/applications/archive.js';
import { inTurn } from '../corpus/deploy/application.js';
import { withInstalled } from '../corpus/deploy/install.js';
import { LocalDeployment } from '../corpus/deploy/local-deployment.js';
import { printMessage, Watch } from '../corpus/play/watch.js';
import { printLine } from '../progress.js';
import { type BenchReport, spread } from '../report.js';

const ANSWER_MS_MAX = 60_000;
const POLLERS = 10;
/** The periods, in seconds, share no factor, so the events also meet. */
const EVENTS = {
  burst: { every: 211, seconds: 15 },
  'empty cache': { every: 307, seconds: 1 },
  'large exports': { every: 347, seconds: 60 },
  'slow uploads': { every: 401, seconds: 90 },
  'no changes': { every: 263, seconds: 120 },
  batch: { every: 557, seconds: 1 },
  restart: { every: 479, seconds: 1 },
};

async function* upload(chunks: number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < chunks; at++) yield await sleep(at && 100, new Uint8Array(8000));
}

class Customers {
  readonly durations = new Map<string, number[]>();
  failedCount = 0;
  private second = 0;
  private sentCount = 0;
  private pollingCount = 0;
  private urls: string[];

  constructor(private readonly deployment: LocalDeployment) {
    this.urls = deployment.webUrls();
  }

  /** Once a second. */
  act(hasEvents: boolean): void {
    const second = ++this.second;
    const is = (name: keyof typeof EVENTS): boolean => {
      const { every, seconds } = EVENTS[name];
      if (hasEvents && second % every === 0) printLine(`${new Date().toISOString()} ${name}`);
      return hasEvents && second >= every && second % every < seconds;
    };
    const send = (count: number, request: () => Promise<void>): void => {
      for (let at = Math.random(); at < count; at++) setTimeout(() => void request(), 1000 * Math.random());
    };
    const [pages, chunks] = [is('large exports') ? 200 : 20, is('slow uploads') ? 40 : 2];
    send(4, () => this.send('GET', documentPath()));
    send(is('burst') ? 130 : 3, () => this.send('GET', '/search'));
    send(0.2, () => this.send('GET', `/report?pages=${Math.ceil(pages * Math.random() ** 2)}`));
    send(0.5, () => this.send('PUT', '/files', upload(Math.ceil(chunks * Math.random()))));
    send(is('no changes') ? 0 : 1, () => this.send('POST', '/changes'));
    void this.send('POST', is('batch') ? '/index?jobs=200&pages=60' : '/index?jobs=1&pages=1');
    if (is('empty cache')) for (const _ of this.urls) void this.send('DELETE', '/cache');
    if (is('restart')) void this.restart();
    for (; this.pollingCount < POLLERS; this.pollingCount++)
      void this.send('GET', '/changes').then(() => this.pollingCount--);
  }

  private async restart(): Promise<void> {
    for (const instance of this.deployment.instances) {
      this.urls = this.deployment.webUrls().filter((url) => url !== instance.url);
      await instance.restart();
      await instance.ready();
    }
    this.urls = this.deployment.webUrls();
  }

  private async send(method: string, path: string, body?: AsyncIterable<Uint8Array>): Promise<void> {
    const [name, startMs] = [`${method} /${path.split(/[/?]/)[1]}`, performance.now()];
    const options = { method, body, duplex: 'half', signal: AbortSignal.timeout(ANSWER_MS_MAX) } as const;
    const isGood = await fetch(inTurn(this.sentCount++, this.urls) + path, options)
      .then((answer) => answer.arrayBuffer().then(() => answer.ok))
      .catch(() => false);
    if (!isGood) this.failedCount += 1;
    if (!this.durations.has(name)) this.durations.set(name, []);
    this.durations.get(name)?.push(performance.now() - startMs);
  }
}

export const quietHour = ({ minutes }: { readonly minutes: number }): Promise<BenchReport> =>
  withInstalled(ARCHIVE, async (folder) => {
    await using cleanup = new AsyncDisposableStack();
    const inbox = cleanup.adopt(await Inbox.open(), (one) => one.close());
    const server = cleanup.adopt(await TestServer.plan(), (one) => one.close());
    const deployment = await LocalDeployment.prepare(ARCHIVE, { folder, proxy: 'database' }, cleanup);
    deployment.variables['MUSTER_URL'] = server.url;
    await server.start({ MUSTER_NOTIFY_WEBHOOK_URL: inbox.url });
    const watch = await Watch.start({ url: server.url, inbox, onMessage: printMessage });
    await deployment.start();
    printLine(`quiet-hour: the page is at ${server.url}`);
    const [customers, endUnixMs] = [new Customers(deployment), Date.now() + 60_000 * minutes];
    cleanup.use(setInterval(() => customers.act(Date.now() < endUnixMs), 1000));
    await watch.wait(endUnixMs - Date.now());
    const row = (name: string, metric: string, unit: string, value: number) => ({
      case: name,
      metric,
      unit,
      n: 1,
      value,
    });
    const results = [
      ...Array.from(customers.durations, ([name, all]) => ({ case: name, metric: 'time', unit: 'ms', ...spread(all) })),
      row('all', 'failed requests', '', customers.failedCount),
      row('all', 'messages', '', watch.messages.length),
    ];
    watch.reset();
    deployment.part('proxy').delayMs = 500;
    const isNamed = await watch.within(180_000, () =>
      watch.messages.some(({ problems }) => problems.some(({ key }) => key.startsWith('dependency/'))),
    );
    results.push(row('then a slow database', 'named after', 's', isNamed ? (Date.now() - endUnixMs) / 1000 : Infinity));
    return { bench: 'quiet-hour', conditions: { ...machineConditions(), minutes }, results };
  });
