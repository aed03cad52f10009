/** Drills on a program that knows nothing of Muster, in four pods behind a plain Service. */
import assert from 'node:assert/strict';
import { isReady, nameOf } from '@muster/test-cluster';
import { type Installation, PLAIN } from './installation.js';
import type { Harm } from './judge.js';

const PORT = 9000;
const OUT_MS_MAX = 10_000;

const PROGRAM = `let status = 200;
require('node:http').createServer(({ url }, response) => {
  if (url.startsWith('/status/')) return response.end(String((status = Number(url.slice(8)))));
  if (url.startsWith('/options')) return response.end(JSON.stringify(process.env.NODE_OPTIONS));
  if (url.startsWith('/fill')) return response.end('{}', () => setTimeout(() => Buffer.alloc(2 ** 30, 1), 100));
  response.writeHead(status).end('{}');
}).listen(${PORT});
process.on('SIGTERM', () => process.exit());`;

/**
 * Run in the witness: 32 callers, each with one kept-alive connection and two requests a second. After 3 s it makes the
 * given pods answer 500, and prints what the next 18 s brought.
 */
const CALLERS = `import { Agent, get } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
const [service, ...urls] = process.argv.slice(1);
const seen = { requests: 0, failed: 0, unanswered: 0, lastFailedMs: 0 };
const beginMs = performance.now() + 3000;
for (let at = 0; at < 32; at++) {
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  const call = () => get('http://' + service + ':${PORT}/', { agent }, (response) => {
    seen.requests += 1;
    if (response.resume().statusCode === 200) return;
    seen.failed += 1;
    seen.lastFailedMs = Math.round(performance.now() - beginMs);
  }).on('error', () => (seen.unanswered += 1));
  setTimeout(() => setInterval(call, 500), at * 15);
}
await pause(3000);
await Promise.all(urls.map((url) => fetch(url + '/status/500')));
await pause(18_000);
console.log(JSON.stringify(seen));
process.exit();`;

type Called = Record<'requests' | 'failed' | 'unanswered' | 'lastFailedMs', number>;

export const outlier = (installation: Installation, image: string): Promise<Harm> =>
  withPods(installation, { service: PLAIN.outlier, image }, async (pods) => {
    const { namespace } = installation;
    const allReady = async (): Promise<void> =>
      assert.equal((await namespace.pods(PLAIN.outlier)).filter(isReady).length, 4);
    const options = await namespace.read<string>(pods[0] ?? '', PORT, '/options');
    assert.match(
      options,
      /^--disable-warning=\S+ --require \/muster\/register\.cjs$/,
      "the image's NODE_OPTIONS are lost",
    );
    const one = await callWhileFailing(installation, PLAIN.outlier, pods.slice(0, 1));
    console.log(`        ${one.failed} of ${one.requests} requests got 500, the last after ${one.lastFailedMs} ms`);
    assert(one.failed > 0 && one.unanswered === 0 && one.lastFailedMs <= OUT_MS_MAX, JSON.stringify(one));
    await namespace.until('the outlier is back on trial', allReady);
    assert.equal((await callWhileFailing(installation, PLAIN.outlier, pods)).unanswered, 0);
    await allReady();
    return [];
  });

export const oomKill = (installation: Installation, image: string): Promise<Harm> =>
  withPods(installation, { service: PLAIN.oomKill, image }, async ([victim = '']) => {
    await installation.namespace.read(victim, PORT, '/fill');
    assert.match(await firstMessage(installation, victim), /OOMKilled/);
    await installation.settled();
    return [victim];
  });

/** A crash in a service that was reported as failing is sent at once, before the kubelet knows its reason. */
export const oomKillFailing = (installation: Installation, image: string): Promise<Harm> =>
  withPods(installation, { service: PLAIN.oomKillFailing, image }, async ([victim = '']) => {
    const { namespace } = installation;
    await callWhileFailing(installation, PLAIN.oomKillFailing, [victim]);
    await namespace.until('the service is reported as failing', async () => {
      const last = (await installation.seen()).notifications.findLast(
        ({ key }) => key === `service/${PLAIN.oomKillFailing}`,
      );
      assert(last !== undefined && last.change !== 'closed');
    });
    await namespace.read(victim, PORT, '/fill');
    await firstMessage(installation, victim, 'OOMKilled');
    await installation.settled();
    return [victim];
  });

/** Waits for a message about that pod whose reason has `word`, and prints it. */
async function firstMessage(installation: Installation, pod: string, word = ''): Promise<string> {
  const text = await installation.namespace.until(`the kill of ${pod} is sent`, async () => {
    const { notifications } = await installation.seen();
    const problem = notifications.find(
      ({ change, title, reason }) => change !== 'closed' && title.includes(pod) && (reason ?? '').includes(word),
    );
    assert(problem !== undefined);
    return `${problem.title}: ${problem.reason}`;
  });
  console.log(`        ${text}`);
  return text;
}

async function callWhileFailing(installation: Installation, service: string, pods: readonly string[]): Promise<Called> {
  const { membership } = await installation.status();
  const urls = pods.map((pod) => membership[pod]?.httpUrl ?? '');
  const script = ['node', '--input-type=module', '-e', CALLERS, service, ...urls];
  return JSON.parse(await installation.namespace.kubectl(['exec', 'witness', '--', ...script])) as Called;
}

/** `harm` gets the names of the pods, and returns those whose process it ended. */
async function withPods(
  installation: Installation,
  { service, image }: Readonly<Record<'service' | 'image', string>>,
  harm: (pods: readonly string[]) => Promise<string[]>,
): Promise<Harm> {
  const { namespace } = installation;
  await namespace.apply(resourcesOf(service, image));
  await namespace.addAgent(service);
  await namespace.kubectl(['scale', `deployment/${service}`, '--replicas=4']);
  await namespace.rolledOut(`deployment/${service}`);
  await installation.settled();
  const crashed = await harm((await namespace.pods(service)).map(nameOf));
  await namespace.kubectl(['delete', `deployment/${service}`, `service/${service}`, '--cascade=foreground']);
  return { crashed, problems: [`service/${service}`] };
}

function resourcesOf(service: string, image: string): object[] {
  const labels = { 'app.kubernetes.io/name': service };
  const container = {
    name: service,
    image,
    command: ['node', '-e', PROGRAM],
    env: [{ name: 'MUSTER_READINESS', value: 'true' }],
    readinessProbe: {
      httpGet: { path: '/muster/ready', port: PORT },
      periodSeconds: 1,
      timeoutSeconds: 3,
      failureThreshold: 2,
    },
    resources: { requests: { cpu: '20m' }, limits: { memory: '192Mi' } },
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
  };
  const securityContext = { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } };
  const template = { metadata: { labels }, spec: { securityContext, containers: [container] } };
  const metadata = { name: service };
  return [
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata,
      spec: { replicas: 0, selector: { matchLabels: labels }, template },
    },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: labels, ports: [{ port: PORT }] } },
  ];
}
