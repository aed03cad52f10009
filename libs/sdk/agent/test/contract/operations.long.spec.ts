/** Tests that every database client reports the names of its operations, and the route that holds its pool. */
import { eventually } from '@muster/testing';
import { filesOf, NEWEST, PRISMA_6, ROWS } from './driver-rows.js';
import { type DriverServer, SERVERS } from './driver-servers.js';
import { contractFixture } from './harness.js';
import { installed } from './packages.js';
import { prismaClient } from './prisma-client.js';

const start = contractFixture();
const SERVICE = `const app = (await load('express'))().set('env', 'test');
  for (const name of ['work', 'ordinary', 'leak'])
    app.get('/' + name, (_, response) => act(name).then(() => response.end()));
  app.listen(0, '127.0.0.1');`;

for (const packages of new Set(ROWS.map((row) => row.packages))) beforeAll(() => installed(packages));

describe.each([
  ['postgres', ['SELECT item', 'INSERT item']],
  ['mysql', ['SELECT item', 'INSERT item']],
  ['mongodb', ['find items', 'insert items']],
  ['redis', ['SET', 'INCR']],
] as const)('each client of %s', (scheme, names) => {
  const isSql = scheme === 'postgres' || scheme === 'mysql';
  let server: DriverServer;
  beforeAll(async () => void (server = await SERVERS[scheme]()));
  afterAll(() => server.own.stop());

  test(`reports the operations ${names.join(' and ')} by name`, async () => {
    const env = {
      SERVER: server.url,
      ...(isSql && {
        PRISMA_CLIENT_6: await prismaClient(scheme, PRISMA_6),
        PRISMA_CLIENT_7: await prismaClient(scheme),
      }),
    };
    const checks = ROWS.filter((row) => row.scheme === scheme).map(async (row) => {
      const program = await start({ packages: row.packages, files: filesOf(row, SERVICE), env });
      const [url, { beats }] = [await program.joined(), program.coordinator];
      await eventually(
        `${row.title} has operations`,
        async () => {
          // The requests are repeated, because a driver's first connection may time out on a busy machine.
          for (const name of ['work', 'ordinary']) await fetch(`${url}/${name}`);
          return beats.flatMap(({ results }) => results?.operations?.targets[0]?.top ?? []);
        },
        (top) => names.every((name) => top.some(({ of }) => of === name)),
      );
      // mariadb is skipped, because its pool does not list its connections, so only a transaction shows a holder.
      if (!isSql || !row.actions.leak || row.title.endsWith('mariadb')) return;
      await fetch(`${url}/leak`);
      fetch(`${url}/work`).catch(() => undefined);
      await eventually(
        `${row.title} has a holder`,
        () => beats.at(-1)?.results?.calls?.[0]?.holders?.[0],
        (holder) => holder?.route === 'GET /leak' && holder.ended === 1,
      );
    });
    const results = await Promise.allSettled(checks);
    expect(results.flatMap((one) => (one.status === 'rejected' ? String(one.reason) : []))).toEqual([]);
  });
});

test.each([
  ['postgres', 'postgres'],
  ['mysql', 'mysql'],
  ['mysql', 'mariadb'],
] as const)("on %s, the models of Sequelize's dialect %s are named without their schema", async (scheme, dialect) => {
  const server = await SERVERS[scheme]();
  try {
    const source = `const { Sequelize, DataTypes } = require('sequelize');
      const db = new Sequelize(process.env.SERVER.replace(/^\\w+/, '${dialect}'), { logging: false });
      const User = db.define('user', { name: DataTypes.STRING }).schema('tenant_acme');
      const app = require('express')();
      app.get('/prepare', (_, response) => db.query('CREATE SCHEMA tenant_acme').then(() => User.sync()).then(() => response.end()));
      app.get('/work', (_, response) => User.findOrCreate({ where: { name: String(Math.random()) } }).then(() => response.end()));
      app.listen(0, '127.0.0.1');`;
    const program = await start({
      packages: NEWEST.packages,
      files: { 'main.cjs': source },
      env: { SERVER: server.url },
    });
    const [url, { beats }] = [await program.joined(), program.coordinator];
    await fetch(`${url}/prepare`);
    await eventually(
      'findOrCreate is named',
      async () => {
        await fetch(`${url}/work`);
        return beats.flatMap(({ results }) => results?.operations?.targets[0]?.top ?? []).map(({ of }) => of);
      },
      (names) => names.includes('SELECT users') && names.includes('INSERT users'),
    );
    expect(JSON.stringify(beats)).not.toContain('acme');
  } finally {
    await server.own.stop();
  }
});
