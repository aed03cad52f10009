/**
 * Writes the data folder of `muster server` with a past release, and what that release answered before it stopped.
 * Preloaded services fail with errors that hold made-up private values.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const WAIT_MS = 180_000;
/** By service. The first two are Drizzle's messages. */
const ERRORS = {
  signup:
    'Failed query: insert into "users" ("street", "phone", "pw") values ($1, $2, $3)\nparams: 12 Main St - Flat 4,555 0100,made-up-pw-one',
  passwords: 'Failed query: call set_login($1, $2)\nparams: jane,made-up-pw-two',
  mailer: 'Could not send to jane.roe@163.example',
  resets: 'Could not handle /reset/Zk3a9aQxP2mLw7-Tn4cVb8Hs_1dYe6Rg',
};
/** Its route fails until SIGUSR2, and SIGHUP crashes it. */
const PROGRAM = `
const fail = () => { throw new Error(process.env.FAILS_WITH); };
let isWell = false;
process.on('SIGUSR2', () => (isWell = true)).on('SIGHUP', fail);
const app = require('express')();
app.get('/orders', (_, response) => (isWell ? response.end() : fail()));
app.use((error, _, response, next) => response.sendStatus(500));
const server = app.listen(0, '127.0.0.1', () => console.log(server.address().port));
`;

export async function writeServer({ release, load, folder, work }) {
  if (!existsSync(join(release, 'apps/cli/dist/commands/server'))) return {};
  const { eventually, freePort, Inbox } = await load('libs/testing/dist/index.js');
  const [inbox, port] = await Promise.all([Inbox.open(), freePort()]);
  const url = `http://127.0.0.1:${port}`;
  const read = async (path) => (await fetch(`${url}/cluster/${path}`)).json();
  const until = (what, path, holds) =>
    eventually(
      what,
      () => read(path).catch(() => null),
      (is) => is !== null && holds(is),
      WAIT_MS,
    );
  const post = (path, body) =>
    fetch(`${url}/cluster/${path}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    });
  const children = [];
  const run = (args, env) => {
    children.push(spawn(process.execPath, args, { cwd: work, env, stdio: ['ignore', 'pipe', 2] }));
    return children.at(-1);
  };
  const args = [join(release, 'apps/cli/dist/main.js'), 'server', '--port', port, '--data', join(folder, 'server')];
  const server = run(args, {
    MUSTER_NOTIFY_WEBHOOK_URL: inbox.url,
    MUSTER_NOTIFY_WAIT_MS: '0',
    MUSTER_PROBLEMS_CLOSE_AFTER_MS: '1000',
  });
  server.stdout.resume();
  try {
    await until('the server', 'status', ({ healthyNodes }) => healthyNodes === 2);
    const services = Object.fromEntries(
      Object.keys(ERRORS).map((name) => [name, service(name, { release, url, run, work })]),
    );
    const quoting = (problems) =>
      problems.filter(({ service, reason }) => service in ERRORS && reason.includes('at fail'));
    await until('four problems', 'problems', ({ problems }) => quoting(problems).length === 4);
    services.resets.kill('SIGUSR2');
    services.passwords.kill('SIGUSR2');
    services.mailer.kill('SIGHUP');
    await post('problems/mute', { key: 'service/search', forMs: 3_600_000, reason: 'new kernel', by: 'ada' });
    await post('members/resets-1/cordon', { reason: 'new kernel', by: 'ada' });
    const closings = () =>
      inbox.received.flatMap(({ text }) => JSON.parse(text).data.problems).filter(({ change }) => change === 'closed');
    await eventually('two closings', closings, (all) => quoting(all).length >= 2, WAIT_MS);
    const [problems, status, events] = await Promise.all(
      ['problems', 'status', `events?format=json&before=${Number.MAX_SAFE_INTEGER}`].map(read),
    );
    return { server: { problems, membership: status.membership, events } };
  } finally {
    if (server.kill()) await once(server, 'exit');
    for (const child of children) child.kill('SIGKILL');
    await inbox.close();
  }
}

/** Starts a service, and calls it for as long as it runs. */
function service(name, { release, url, run, work }) {
  const file = join(work, `${name}.cjs`);
  writeFileSync(file, PROGRAM);
  const child = run(['--require', join(release, 'libs/sdk/agent/dist/register.js'), file], {
    NODE_PATH: join(release, 'node_modules'),
    MUSTER_URL: url,
    MUSTER_SERVICE: name,
    MUSTER_NODE_ID: `${name}-1`,
    FAILS_WITH: ERRORS[name],
  });
  child.stdout.once('data', (port) => {
    const call = () => fetch(`http://127.0.0.1:${Number(port)}/orders`).then((answer) => answer.text(), String);
    const timer = setInterval(() => void call(), 200);
    child.once('exit', () => clearInterval(timer));
  });
  return child;
}
