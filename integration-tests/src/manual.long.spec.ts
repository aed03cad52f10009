/**
 * A team follows the manual: every command as it is written, from tarballs, on machines with networks of their own.
 * Each test goes on where the one before has ended. Needs root, python3, iptables, nginx, redis-server and openssl.
 *
 * @alone it packs the checkout, and runs three servers beside a Kafka
 * @minutes 6
 */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { ROOT, scratchFolder } from '@muster/test-cluster';
import { type SecuredKafka, startSecuredKafka } from '@muster/test-servers';
import { type Certificate, eventually, TestAuthority, unpackStored } from '@muster/testing';
import { type Machine, type Terminal, typed, WAIT_MS } from '../testing/manual/machine.js';
import { Network } from '../testing/manual/network.js';
import { isPlayed } from '../testing/manual/not-played.js';
import { allCommands, blockOf } from '../testing/manual/pages.js';

const SCENE_MS = 4 * WAIT_MS;
const SURROUNDINGS = `node ${ROOT}/integration-tests/testing/manual/surroundings.mjs`;
const CHECKOUT = { '/path/to/muster': ROOT };
const NAMES = {
  '10.0.0.5': 'one muster.internal muster.example.com',
  '10.0.0.6': 'two',
  '10.0.0.7': 'three',
  '10.0.0.9': 'db kafka-1 hooks.slack.com hc-ping.com events.pagerduty.com',
};
/** `/orders` needs a database, and nothing listens at its address. `/export` has a bug. */
const SERVICE = `
const pool = new (require('pg').Pool)({ host: 'db' });
require('express')()
  .set('env', 'test')
  .get('/orders', async (_, response) => response.json(await pool.query('SELECT 1')))
  .get('/export', (request) => request.report.rows)
  .listen(process.env.PORT);`;

const folder = scratchFolder('manual');
let network: Network;
let certificate: Certificate;
/** All machines trust the authority of the company, which has also signed the stand-ins for the receivers. */
let company: Record<string, string>;
let one: Machine;
let apps: Machine;
let others: Machine;
let server: Terminal;
let receivers: Terminal;
let token: { '…': string };
let kafka: SecuredKafka | undefined;
let wayToKafka: { port: number; socket: string };
let toKafka: Server | undefined;
/** Each token, password and secret that the team has used. */
const secrets = new Set<string>();

beforeAll(async () => {
  const authority = await TestAuthority.create(folder);
  const hosts = 'muster.internal muster.example.com hooks.slack.com hc-ping.com events.pagerduty.com'.split(' ');
  certificate = await authority.issue('company', 'company', `IP:10.0.0.5,${hosts.map((host) => `DNS:${host}`).join()}`);
  company = { NODE_EXTRA_CA_CERTS: authority.caFile, CURL_CA_BUNDLE: authority.caFile };
  network = await Network.create(folder, NAMES);
  one = await network.add('one', '10.0.0.5', { ...company, PAGERDUTY_KEY: 'k'.repeat(32) });
  apps = await network.add('apps', '10.0.0.20', company);
  others = await network.add('others', '10.0.0.9');
  receivers = others.opens(`${SURROUNDINGS} receivers ${certificate.certFile} ${certificate.keyFile}`);
}, WAIT_MS);

afterAll(async () => {
  await network.close();
  toKafka?.close();
  await kafka?.stop();
  rmSync(folder, { recursive: true, force: true });
}, WAIT_MS);

async function install(machine: Machine): Promise<void> {
  await machine.does(`cd ${ROOT}`);
  await machine.types('npm install --global ./dist/packages/muster-cluster-*.tgz');
  await machine.types('mkdir -p ~/muster && cd ~/muster');
}

async function enterService(machine: Machine, name: string, port: number): Promise<void> {
  const project = join(machine.home, name);
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), JSON.stringify({ name, version: '1.4.0' }));
  writeFileSync(join(project, 'server.js'), SERVICE);
  await machine.does(`cd ${project} && export PORT=${port}`);
  await machine.does('npm install pg@8 express@5');
  await machine.types('npm install /path/to/muster/dist/packages/muster-agent-*.tgz', CHECKOUT);
}

async function restart(env = ''): Promise<string> {
  await server.interrupt();
  server = one.opens(`${env} muster server --host ::`);
  return server.shows(/Muster is ready[^]*access/);
}

/** Repeats a command until it succeeds with this output. */
const expectSoon = (run: () => Promise<string>, wanted: RegExp): Promise<string> =>
  eventually(
    String(wanted),
    () => run().catch((error: Error) => `failed: ${error.message}`),
    (text) => !text.startsWith('failed: ') && wanted.test(text),
    WAIT_MS,
  );

const expectMember = (service: string, at = one): Promise<string> =>
  expectSoon(() => at.does('muster members'), new RegExp(`${service}-\\S+ .*(JOINING|HEALTHY)`));

const fileOfServer = (name: string): string => readFileSync(join(one.home, 'muster/.muster', name), 'utf8').trim();
const secretIn = (text: string): string => /[\w-]{20,}~[0-9a-f]{32}/.exec(text)?.[0] ?? `no token in ${text}`;

test(
  'the README leads to a server, and to a service on another machine',
  async () => {
    await one.does(`cd ${ROOT}`);
    await one.types('npm run pack');
    await install(one);
    server = one.starts('muster server --host ::');
    const printed = await server.shows(/Muster is ready[^]*access/);
    expect(printed).toMatch(/^\s*Muster is ready\./);
    expect(printed).toContain('nobody will be told');
    token = { '…': /MUSTER_URL=https:\/\/10\.0\.0\.5:8080 MUSTER_TOKEN=(\S+)/.exec(printed)?.[1] ?? '' };
    for (const name of ['agent', 'viewer', 'operator', 'password']) secrets.add(fileOfServer(`tokens/${name}`));
    secrets.add(fileOfServer('secret'));

    await enterService(apps, 'billing', 3000);
    const command =
      'MUSTER_URL=https://10.0.0.5:8080 MUSTER_TOKEN=… NODE_OPTIONS="--require muster-agent/register" npm start';
    await apps.starts(command, token).shows('joined billing 1.4.0');
    await expectMember('billing');
  },
  SCENE_MS,
);

test(
  'a person is added, and signs in from another machine by HTTPS',
  async () => {
    const password = 'what-only-ada-knows';
    const adding = one.starts('muster user add ada --role operator');
    await adding.shows('Password for ada');
    adding.press(`${password}\r`);
    await adding.result();
    secrets.add(password);
    const browser = "curl -s --insecure --cookie-jar ~/jar --cookie ~/jar -H 'Accept: text/html' -o /dev/null";
    const opened = await apps.does(
      `${browser} --location -w '%{http_code} %{url_effective}' http://muster.internal:8080/`,
    );
    expect(opened).toMatch(/^200 https:\/\/muster\.internal:8080\/ui\//);
    const form = `-d name=ada --data-urlencode password=${password}`;
    await expectSoon(
      () => apps.does(`${browser} ${form} -w '%{http_code}' https://muster.internal:8080/login`),
      /^303/,
    );
    expect(await apps.does("curl -s -o /dev/null -w '%{http_code}' http://muster.internal:8080/health/ready")).toBe(
      '200',
    );
    const curl =
      'curl --cacert .muster/tls/ca.crt -H "Authorization: Bearer $(muster token show viewer)" https://10.0.0.5:8080/cluster/status';
    expect(await one.types(curl)).toContain('"service":"billing"');
  },
  SCENE_MS,
);

test(
  'further services join, also one in another language',
  async () => {
    await install(apps);
    await apps.types('export MUSTER_URL=https://muster.internal:8080 MUSTER_TOKEN=…', token);
    writeFileSync(join(apps.home, 'muster/health'), '');
    writeFileSync(join(apps.home, 'muster/app.py'), 'import http.server as s; s.test(s.SimpleHTTPRequestHandler)');
    apps.starts('muster run --service search --port 8000 --check /health -- python3 app.py');
    await expectMember('search');
    for (const [name, port] of [
      ['orders', 3001],
      ['shop', 3002],
    ] as const) {
      await enterService(apps, name, port);
      await apps.starts('NODE_OPTIONS="--require muster-agent/register" npm start').shows(`joined ${name}`);
    }
    await expectMember('shop');
    expect(await one.types('muster why billing')).toContain('billing');
    expect(await one.types('muster services')).toMatch(/billing[^]*orders[^]*search[^]*shop/);
    expect(await one.types('muster doctor')).toContain('no other machine sends a token or password in the clear');
    expect(await one.types('muster doctor billing')).toContain('billing');
  },
  SCENE_MS,
);

test(
  'a token for one service admits no other, and is replaced and revoked',
  async () => {
    const own = secretIn(await one.types('muster token add billing'));
    secrets.add(own);
    const join = (service: string): Terminal =>
      apps.opens(
        `PORT=0 MUSTER_SERVICE=${service} MUSTER_NODE_ID=${service}-2 MUSTER_TOKEN=${own} node --require muster-agent/register server.js`,
      );
    const [right, wrong] = [join('billing'), join('shop')];
    await right.shows('joined billing');
    expect(await wrong.shows('muster:')).toMatch(/token/);
    await expectSoon(() => one.does('muster members'), /billing-2 /);
    await one.types('muster drain NODE', { NODE: 'billing-2' });
    await expectSoon(() => one.types('muster token list'), /billing .*billing-2/);
    const status = (sent: string): Promise<string> =>
      apps.does(
        `curl -s --insecure -o /dev/null -w '%{http_code}' -H 'Authorization: Bearer ${sent}' https://one:8080/cluster/coordinators`,
      );
    const fresh = secretIn(await one.types('muster token replace billing'));
    const viewer = secretIn(await one.types('muster token add grafana --role viewer'));
    secrets.add(fresh).add(viewer);
    for (const sent of [own, fresh, viewer]) await expectSoon(() => status(sent), /200/);
    await Promise.all([right.interrupt(), wrong.interrupt()]);
    await one.confirms('muster token revoke billing');
    for (const sent of [own, fresh]) await expectSoon(() => status(sent), /401/);
    await expectSoon(() => one.types('muster forget billing-2'), /billing-2/);
  },
  SCENE_MS,
);

test(
  'the receivers of muster.yaml get a test',
  async () => {
    writeFileSync(
      join(one.home, 'muster/muster.yaml'),
      blockOf('docs/basics/notifications.md', 'yaml').replaceAll('…', 'T0/B0/x'),
    );
    expect(await restart()).toMatch(/receivers +slack[^]*settings +\S+\/muster\/muster\.yaml/);
    await expectSoon(() => one.types('muster notify test'), /slack/);
    await receivers.shows(/hooks\.slack\.com .*test/i);
    await receivers.shows('events.pagerduty.com');
  },
  SCENE_MS,
);

test(
  'started in another folder, the server names the first',
  async () => {
    await server.interrupt();
    const refused = one.opens('cd ~ && muster server --host ::');
    expect(await refused.shows('makes a new one')).toContain(`--data ${one.home}/muster/.muster`);
    server = one.opens(`cd ~ && muster server --host :: --data ${one.home}/muster/.muster`);
    expect(await server.shows(/Muster is ready[^]*access/)).toMatch(/receivers +slack/);
    await expectMember('billing');
  },
  SCENE_MS,
);

test(
  'a certificate that ends soon is renewed while the server runs',
  async () => {
    const request = 'openssl req -new -key server.key -subj /CN=ending';
    const sign = 'openssl x509 -req -CA ca.crt -CAkey ca.key -days 2';
    await one.does(`(cd .muster/tls && ${request} | ${sign} | cat - ca.crt >ending && mv ending server.crt)`);
    await expectSoon(() => one.does('openssl x509 -in .muster/tls/server.crt -noout -subject'), /Muster server/);
    const fresh = 'openssl x509 -noout -fingerprint';
    const stored = await one.does(`${fresh} -in .muster/tls/server.crt`);
    await expectSoon(
      () => apps.does(`openssl s_client -connect one:8081 </dev/null 2>/dev/null | ${fresh}`),
      new RegExp(stored.trim()),
    );
    expect(await apps.does(`MUSTER_TOKEN=${fileOfServer('tokens/viewer')} muster members`)).toMatch(
      /billing-\S+ .*(JOINING|HEALTHY)/,
    );
  },
  SCENE_MS,
);

test(
  'a service that reaches only a proxy joins through it',
  async () => {
    const site = blockOf('docs/operating/load-balancers.md#Services that reach only the proxy', 'nginx')
      .replace('/etc/nginx/muster.crt', certificate.certFile)
      .replace('/etc/nginx/muster.key', certificate.keyFile);
    const nginx = `daemon off; master_process off; pid ${one.home}/pid; error_log stderr; events {} http { access_log off; ${site} }`;
    writeFileSync(join(one.home, 'nginx.conf'), nginx);
    one.opens('nginx -c ~/nginx.conf');
    const far = await network.add('far', '10.0.0.30', company);
    await far.does('iptables -A OUTPUT -o eth0 -p tcp --syn ! --dport 443 -j DROP');
    await enterService(far, 'mail', 3000);
    await far.does(
      `export MUSTER_URL=https://muster.example.com MUSTER_TOKEN=${secretIn(await one.types('muster token show agent'))}`,
    );
    const mail = far.starts('NODE_OPTIONS="--require muster-agent/register" npm start');
    await mail.shows('joined mail');
    await expectMember('mail');
    await mail.interrupt();
    await expectSoon(() => one.does('muster members'), /mail-\S+ .*LEFT/);
  },
  SCENE_MS,
);

test(
  "with the team's own certificate, the same tokens go on working",
  async () => {
    const own = `MUSTER_TLS_CERT_FILE=${certificate.certFile} MUSTER_TLS_KEY_FILE=${certificate.keyFile}`;
    expect(await restart(`${own} MUSTER_NODE_ADVERTISE_HOST=muster.internal`)).toMatch(/receivers +slack/);
    expect(await apps.does('curl -s https://muster.internal:8080/health/live')).toContain('gateway-1');
    const late = apps.opens('PORT=0 MUSTER_SERVICE=late node --require muster-agent/register server.js');
    await late.shows('joined late');
    await expectMember('late');
    await late.interrupt();
  },
  SCENE_MS,
);

test(
  'the server grows to three, which accept its tokens',
  async () => {
    const started = await startSecuredKafka({ env: process.env }, { 'allow.everyone.if.no.acl.found': 'true' });
    if ('reason' in started) throw new Error(started.reason);
    kafka = started;
    const port = Number(kafka.url.split(':').at(-1));
    const socket = join(folder, 'kafka.sock');
    wayToKafka = { port, socket };
    toKafka = createServer((from) => pipeline(from, connect(port, '127.0.0.1'), from, () => undefined)).listen(socket);
    await others.opens(`${SURROUNDINGS} relay ${socket} 9092`).shows('listening');
    const env = { ...company, PAGERDUTY_KEY: 'k'.repeat(32) };
    const [two, three] = [await network.add('two', '10.0.0.6', env), await network.add('three', '10.0.0.7', env)];
    for (const [name, machine] of Object.entries({ one, two, three })) {
      // The broker announces an address on loopback.
      await machine.opens(`${SURROUNDINGS} relay ${socket} ${port}`).shows('listening');
      if (machine !== one) await install(machine).then(() => machine.does(`cp ${one.home}/muster/muster.yaml .`));
      await machine.sets('MUSTER_CLUSTER_COORDINATORS=https://one:8081,https://two:8081,https://three:8081');
      await machine.sets('MUSTER_CLUSTER_SECRET=…', { '…': fileOfServer('secret') });
      await machine.sets('MUSTER_BUS_URL=kafka://kafka-1:9092');
      await machine.sets('MUSTER_HTTP_HOST=::');
      await machine.sets('MUSTER_NODE_ADVERTISE_HOST=one', { one: name });
    }
    await server.interrupt();
    server = one.starts('muster server');
    await server.shows('Muster is ready');
    await two.starts('muster server --number 2').shows('Muster is ready');
    await three.starts('muster server --number 3').shows('Muster is ready');
    await expectSoon(() => one.types('muster raft status'), /1 may fail/);
    const viewer = `MUSTER_TOKEN=${fileOfServer('tokens/viewer')} MUSTER_URL=https://three:8080`;
    await expectSoon(() => apps.does(`${viewer} muster members`), /billing-\S+ .*(JOINING|HEALTHY)/);
    await expectSoon(() => two.types('muster doctor'), /no other machine sends a token or password in the clear/);
  },
  SCENE_MS,
);

test(
  'a database that refuses connections brings a message, and the team acts on it',
  async () => {
    const traffic = apps.opens(
      'while sleep 0.2; do curl -s localhost:3001/orders localhost:3002/export >/dev/null; done',
    );
    await receivers.shows(/hooks\.slack\.com .*PostgreSQL at db:5432 refuses connections/);
    await receivers.shows(/events\.pagerduty\.com .*PostgreSQL at db:5432 refuses connections/);
    await receivers.shows(/hooks\.slack\.com .*shop.*GET \/export returns 500/);
    const key = { KEY: 'dependency/db:5432' };
    await one.types('muster ack db:5432 --reason "looking"');
    const shown = (command: string): Promise<string> => one.starts(command, key).ends();
    expect(await shown('muster problems dependency/db:5432')).toContain('looking');
    expect(await shown('muster problems KEY --markdown')).toContain('db:5432');
    expect(await shown('muster why orders')).toContain('/orders');
    expect(await shown('muster why shop')).toContain('/export');
    for (const command of [
      'muster problems KEY --record incident.jsonl.gz',
      'muster problems --record missed.jsonl.gz',
      'muster problems --record sample.jsonl.gz',
      'muster problems --history',
      'muster ack shop',
      'muster expect shop --symptom /export --reason "SHOP-412"',
      "muster expect --hosts '*.partner.example'",
      'muster maintenance db:5432 --every day --at 02:30 --for 20m --time-zone Europe/Berlin',
      'muster mute shop --for 2h',
    ])
      await one.types(command, key);
    const silences = await one.types('muster silences');
    await one.types('muster unsilence ID', { ID: /id (\S+),.*SHOP-412/.exec(silences)?.[1] ?? silences });
    expect(await one.types('muster silences')).not.toContain('SHOP-412');
    await traffic.interrupt();
    await one.confirms('muster erase-texts service/billing', 'y', { billing: 'shop' });
    await one.confirms('muster erase-texts --all');
  },
  SCENE_MS,
);

test(
  'no token or password has crossed the network in the clear',
  async () => {
    const control = 'a-token-that-is-sent-in-the-clear';
    await apps.does(`curl -s -H 'Authorization: Bearer ${control}' http://one:8080/cluster/status`);
    await eventually(
      'the capture to show what is sent in the clear',
      () => network.packets.includes(control),
      Boolean,
      WAIT_MS,
    );
    const packets = network.packets;
    expect([...secrets].filter((secret) => packets.includes(secret.replace(/~.*/, '')))).toEqual([]);
    expect([...new Set(packets.toString('latin1').match(/(?<=^(authorization|cookie): ).*/gim))]).toEqual([
      `Bearer ${control}`,
    ]);
    expect(await one.starts('muster doctor').ends()).toMatch(/in the clear from 10\.0\.0\.20/);
  },
  SCENE_MS,
);

test(
  'a folder of release 2.0 is upgraded by the steps of the manual',
  async () => {
    const old = await network.add('old', '10.0.0.40');
    await install(old);
    unpackStored('97d81d15', 'server', old.home);
    await old.does('mv ~/server .muster');
    const upgraded = old.starts('muster server');
    await upgraded.shows('Muster is ready');
    await old.types('muster raft snapshot save before-upgrade.json');
    await old.types('muster raft upgrade --dry-run');
    await old.confirms('muster raft snapshot restore before-upgrade.json', 'muster');
    await old.confirms('muster raft upgrade');
    expect(await old.types('muster raft status')).toMatch(/version 7/);
    await upgraded.interrupt();
  },
  SCENE_MS,
);

test(
  'gateways without coordinators take a service from another machine',
  async () => {
    await others.opens("redis-server --protected-mode no --save ''").shows('Ready to accept');
    const gateway = await network.add('gateway', '10.0.0.1');
    await install(gateway);
    await gateway.types('umask 077');
    await gateway.types('for name in agent operator gateway; do openssl rand -hex 24 > $name-token; done');
    await gateway.types('echo "agent $(cat agent-token)" > roles');
    await gateway.types('echo "operator $(cat operator-token)" >> roles');
    await gateway.types('echo "agent,viewer,writer,gateway $(cat gateway-token)" >> roles');
    await gateway.types('export MUSTER_CLUSTER_BACKEND=redis REDIS_URL=redis://10.0.0.9:6379');
    await gateway.types('export MUSTER_ACCESS_ROLES_FILE=roles MUSTER_ACCESS_TOKEN_FILE=gateway-token');
    await gateway.types('export MUSTER_NODE_ID=gateway-1');
    // These two links stand in for a checkout, so that the play writes no token into the real one.
    await gateway.does(`ln -s ${ROOT}/node_modules ${ROOT}/apps .`);
    gateway.starts('node_modules/.bin/node apps/gateway/dist/main.js');
    const client = await network.add('client', '10.0.0.50');
    await enterService(client, 'kiln', 3000);
    await client.does(`cp ${gateway.home}/muster/agent-token .`);
    await client.types(
      'export MUSTER_CLUSTER_COORDINATORS=http://10.0.0.1:8080,http://10.0.0.2:8080 MUSTER_TOKEN=$(cat agent-token)',
    );
    client.starts('node --require muster-agent/register server.js');
    await expectSoon(
      () => gateway.starts('muster status --url http://10.0.0.1:8080 --token-file operator-token').ends(),
      /kiln/,
    );
  },
  SCENE_MS,
);

test(
  'a coordinator for production starts from the package, with the file of `muster init`',
  async () => {
    const host = await network.add('production', '10.0.0.60');
    await host.does(`npm install ${ROOT}/dist/packages/muster-cluster-*.tgz`);
    await host.types('npx --no-install muster init');
    const { port, socket } = wayToKafka;
    await host.opens(`${SURROUNDINGS} relay ${socket} ${port}`).shows('listening');
    await host.does(
      'export MUSTER_BUS_URL=kafka://kafka-1:9092 MUSTER_KAFKA_PREFIX=production. MUSTER_CLUSTER_COORDINATORS=http://127.0.0.1:8081',
    );
    host.starts(
      'MUSTER_CONFIG=muster.yaml MUSTER_NODE_ID=coordinator-1 node node_modules/muster-cluster/services/coordinator.js',
    );
    await expectSoon(() => host.does('npx --no-install muster raft status'), /coordinator-1/);
  },
  SCENE_MS,
);

test('every command of these pages has been typed, or is listed with a reason', () => {
  expect(allCommands().filter(({ text }) => isPlayed(text) && !typed.has(text))).toEqual([]);
});
