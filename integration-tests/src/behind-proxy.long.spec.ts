/**
 * Services that reach `muster server` only through nginx, on another host. The tests follow one another on one server, and
 * print the times that they measure. Needs root, nginx and iptables.
 *
 * @minutes 5
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { isMemberEvent, type MemberStatusView, type PastEvents } from '@muster/contracts';
import type { Service } from '@muster/test-cluster';
import { eventually } from '@muster/testing';
import { PROXY_URL, ProxiedNetwork, WAIT_MS } from '../testing/proxied-network.js';

/** What the server's probes meet at each service. */
const FIREWALLS = { open: '', dropping: 'DROP', refusing: 'REJECT --reject-with tcp-reset' };
type Name = keyof typeof FIREWALLS;
const NAMES = Object.keys(FIREWALLS) as Name[];
/** Longer than the pause between two attempts of an agent, and than the silence that leads to a verdict. */
const AFTERMATH_MS = 15_000;
const RECEIVER = `require('node:http').createServer(async (request, response) => {
  console.log((await require('node:stream/consumers').json(request)).data.problems.map((it) => it.change + ' ' + it.key).join('\\n'));
  response.end();
}).listen(9600, '127.0.0.1')`;

let network: ProxiedNetwork;
let server: Service;
let receiver: Service;
const members = new Map<Name, Service>();

const tokenOf = (role: string): string => readFileSync(join(network.folder, '.muster/tokens', role), 'utf8').trim();
const read = async <T>(path: string): Promise<T> =>
  JSON.parse(await network.read(8081, path, tokenOf('operator'))) as T;
const portOf = (name: Name): number => 4100 + 2 * NAMES.indexOf(name);
const envOf = (role: string) => ({ ...network.env, MUSTER_TOKEN: tokenOf(role) });
const says = (service: Service, text: string): Promise<string> =>
  eventually(
    text,
    () => service.output,
    (output) => output.includes(text),
    WAIT_MS,
  );

/** Resolves with the milliseconds that it has taken. */
async function becomes(nodeId: string, isThere: (member: Partial<MemberStatusView>) => boolean): Promise<number> {
  const fromMs = performance.now();
  await eventually(
    `a change of ${nodeId}`,
    () => read<MemberStatusView>(`/cluster/members/${nodeId}`),
    isThere,
    WAIT_MS,
  );
  return Math.round(performance.now() - fromMs);
}

async function startServer(): Promise<void> {
  const env = {
    MUSTER_NOTIFY_WEBHOOK_URL: 'http://127.0.0.1:9600/',
    MUSTER_STABILISATION_PERIOD_MS: '3000',
    MUSTER_PROBLEMS_GRACE_MS: '30000',
  };
  server = network.muster('muster', ['server', '--host', '::'], env);
  await says(server, 'Muster is ready');
}

async function start(name: Name): Promise<Service> {
  const program = `require('node:http').createServer((_, out) => out.end()).listen(${portOf(name)});
    process.on('SIGUSR2', () => { throw new RangeError('out of stock'); });`;
  const env = { ...envOf('agent'), MUSTER_NODE_PROBE_PORT: String(portOf(name) + 1) };
  const member = network.preloaded(name, program, env);
  members.set(name, member);
  await says(member, 'joined');
  await becomes(name, ({ status }) => status === 'HEALTHY');
  return member;
}

async function restartProxy(pauseMs: number): Promise<void> {
  await network.stopProxy();
  await pause(pauseMs);
  network.startProxy();
}

/** Runs the faults, and returns the changes of status and the messages that they have caused. */
async function aftermathOf(faults: () => Promise<void>): Promise<{ changes: string[]; messages: string[] }> {
  const { index } = await read<{ index: number }>('/cluster/status');
  const printed = receiver.output.length;
  await faults();
  await pause(AFTERMATH_MS);
  const { events } = await read<PastEvents>('/cluster/events?format=json&limit=200');
  const changes = events
    .filter(isMemberEvent)
    .flatMap(({ data: { from, to, member } }) =>
      from !== to && member.index > index && member.nodeId in FIREWALLS
        ? `${member.nodeId} ${to}: ${member.reason}`
        : [],
    );
  return { changes, messages: receiver.output.slice(printed).split('\n').filter(Boolean) };
}

beforeAll(async () => {
  network = await ProxiedNetwork.open([8080]);
  for (const name of NAMES.filter((it) => it !== 'open'))
    network.shell(
      'services',
      `iptables -A INPUT -p tcp --dport ${portOf(name)}:${portOf(name) + 1} -j ${FIREWALLS[name]}`,
    );
  receiver = network.run('muster', process.execPath, ['-e', RECEIVER]);
  await startServer();
}, WAIT_MS);
afterAll(() => network.close(), WAIT_MS);

test('the only service joins through the proxy, says so, and is not blamed for its restarts', async () => {
  const member = await start('refusing');
  expect(member.output).toContain(`reports through ${PROXY_URL}/`);
  const aftermath = await aftermathOf(async () => {
    await restartProxy(0);
    await pause(5000);
    await restartProxy(15_000);
  });
  expect(aftermath).toEqual({ changes: [], messages: [] });
}, 300_000);

test('reloads and restarts of the proxy change no status, and a long outage is reported as one of the proxy', async () => {
  await Promise.all([start('open'), start('dropping')]);
  const job = network.preloaded('export', 'setTimeout(() => {}, 30_000)', { ...envOf('agent'), MUSTER_JOB: 'export' });
  const aftermath = await aftermathOf(async () => {
    network.reloadProxy();
    for (const pauseMs of [0, 2000, 6000, 50_000]) {
      await pause(4000);
      await restartProxy(pauseMs);
    }
    await says(receiver, 'closed cluster/proxy');
  });
  expect(job.hasEnded).toBe(true);
  expect(aftermath).toEqual({ changes: [], messages: ['opened cluster/proxy', 'closed cluster/proxy'] });
}, 300_000);

test('a restart of the server, and so of its gateway, changes no status of a service', async () => {
  const aftermath = await aftermathOf(async () => {
    await server.stop();
    await startServer();
  });
  expect(aftermath).toEqual({ changes: [], messages: [] });
}, 300_000);

test('services move to direct lanes when the firewall lets them, and back, without a change of status', async () => {
  const allReport = (via: string | undefined): Promise<number[]> =>
    Promise.all(NAMES.map((name) => becomes(name, ({ tags }) => tags?.['muster-via'] === via)));
  const aftermath = await aftermathOf(async () => {
    network.shell('muster', 'iptables -I INPUT -p tcp --dport 8081 -j ACCEPT');
    const toDirectMs = await allReport(undefined);
    await pause(6000);
    network.shell('muster', 'iptables -D INPUT 1');
    console.log('moved after (ms)', { toDirectMs, toProxyMs: await allReport(`${PROXY_URL}/`) });
  });
  expect(aftermath).toEqual({ changes: [], messages: [] });
}, 300_000);

test('`muster run`, `muster lease` and the actions of an operator need no other address', async () => {
  const serve = "require('node:http').createServer((_, out) => out.end()).listen(4200)";
  const names = ['--service', 'wrapped', '--node-id', 'wrapped'];
  const wrapped = network.muster(
    'services',
    ['run', ...names, '--port', '4200', '--', process.execPath, '-e', serve],
    envOf('agent'),
  );
  await becomes('wrapped', ({ status }) => status === 'HEALTHY');
  await says(
    network.muster('services', ['lease', 'nightly', '--service', 'batch', '--', 'echo', 'it ran'], envOf('agent')),
    'it ran',
  );
  network.muster('services', ['drain', 'wrapped'], envOf('operator'));
  await becomes('wrapped', ({ marks }) => marks?.includes('draining') === true);
  await wrapped.stop();
  expect(await becomes('wrapped', ({ status }) => status === 'LEFT')).toBeLessThan(WAIT_MS);
}, 300_000);

test('killed services are found, the last of them without the help of another', async () => {
  const downAfterMs: Partial<Record<Name, number>> = {};
  for (const name of ['open', 'refusing', 'dropping'] as const) {
    members.get(name)?.signal('SIGKILL');
    downAfterMs[name] = await becomes(name, ({ status }) => status === 'DOWN');
  }
  console.log('DOWN after (ms)', downAfterMs);
  for (const name of NAMES) expect(await says(receiver, `opened service/${name}`)).toContain(name);
}, 300_000);

test('the goodbye and the last words of a service arrive', async () => {
  await (await start('dropping')).stop();
  await becomes('dropping', ({ status }) => status === 'LEFT');
  (await start('open')).signal('SIGUSR2');
  await becomes('open', ({ status }) => status === 'DOWN');
  expect((await read<MemberStatusView>('/cluster/members/open')).reason).toContain('RangeError: out of stock');
}, 300_000);
