import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { findDatabaseAdvice } from '@muster/report-texts';
import { scratchFolder } from '@muster/test-cluster';
import { OwnServer } from '@muster/test-servers';
import { eventually, TestProcess, until } from '@muster/testing';
import { afterTest, type CommandLine, paste, stopAfterTest, type Suite, typeInto } from './suite.js';

// The versions of its dependencies float, so npm must not choose them from lists that it cached on an earlier day.
const INSTALL = ['install', '--ignore-scripts', '--no-audit', 'mongosh@2.12.0'];

export const MONGODB: Suite = {
  title: 'on MongoDB, the roles that the advice names find and end a long operation',
  commands: ['mongodb-operations'],
  async run(copy) {
    const home = scratchFolder('mongosh');
    afterTest(() => rmSync(home, { recursive: true, force: true }));
    const npm = new TestProcess('npm', [...INSTALL, '--prefix', home], { cwd: home });
    if (!(await npm.succeeds(240_000))) throw new Error(`cannot install mongosh: ${npm.report()}`);
    const { host } = new URL(stopAfterTest(await OwnServer.start('mongodb', ['--auth'])).url);
    // With this variable and --quiet, the shell sends no telemetry and does not look for updates.
    const env = { PATH: process.env['PATH'], HOME: home, MONGOSH_FORCE_DISABLE_TELEMETRY_FOR_TESTING: '1' };
    const mongosh = (login: string, script = ''): CommandLine => [
      process.execPath,
      join(home, 'node_modules/.bin/mongosh'),
      `mongodb://${login}${host}/shop?authSource=admin`,
      '--quiet',
      `--eval=${script}`,
    ];
    const runAs = (user: string, script?: string): Promise<string> =>
      paste(mongosh(user && `${user}:secret@`, script), '', env);
    const admin = "db.getSiblingDB('admin')";
    const createUser = (user: string, role: string): string =>
      `${admin}.createUser({ user: '${user}', pwd: 'secret', roles: ['${role}'] });`;
    await runAs('', createUser('root', 'root'));
    await runAs('root', ['ada', 'shop'].map((user) => createUser(user, 'readWriteAnyDatabase')).join(''));
    const longQuery = "db.items.insertOne({}); db.items.findOne({ $where: 'sleep(400000)' })";
    const waiter = typeInto(mongosh('shop:secret@', longQuery), '', env);

    const advice = findDatabaseAdvice({ scheme: 'mongodb', place: host })?.ifWaiting;
    expect(advice).toMatch(/clusterMonitor.*db\.killOp.*hostManager/);
    const [findOperations] = copy(advice);
    expect(await runAs('ada', findOperations)).toContain('not authorized');
    await runAs('root', `${admin}.grantRolesToUser('ada', ['clusterMonitor'])`);
    const operations = await eventually(
      'the long query is listed',
      () => runAs('ada', findOperations),
      (output) => output.includes('sleep(400000)'),
      120_000,
    );
    const opid = [...operations.slice(0, operations.indexOf('sleep(400000)')).matchAll(/opid: (\d+)/g)].at(-1)?.[1];
    expect(await runAs('ada', `db.killOp(${opid})`)).toMatch(/not authorized|Unauthorized/);
    await runAs('root', `${admin}.grantRolesToUser('ada', ['hostManager'])`);
    await runAs('ada', `db.killOp(${opid})`);
    await until('the long query ends', () => /interrupted/i.test(waiter.output));
  },
};
