/** Witnesses of real processes. Linux only. */
import { randomUUID } from 'node:crypto';
import { connect } from 'node:net';
import { join } from 'node:path';
import { systemTimers } from '@muster/base';
import { abstractPath, hasAbstractSockets } from '@muster/net';
import { TestProcess, until } from '@muster/testing';
import { hostSockets } from './host-sockets.js';
import { Witness } from './witness.js';

const LOAD = `const { hostSockets } = require(${JSON.stringify(join(import.meta.dirname, '../../dist/index.js'))});`;
const releases: (() => unknown)[] = [];
afterEach(() => Promise.all(releases.splice(0).map(async (release) => release())));

async function run(program: string): Promise<TestProcess> {
  const started = new TestProcess(process.execPath, ['-e', `${program}; setInterval(() => {}, 1000);`]);
  releases.push(() => started.kill());
  await until('the program has begun', () => started.output !== '');
  return started;
}

async function startHolder(after = ''): Promise<{ holder: TestProcess; lifeline: string }> {
  const lifeline = `${hostSockets.place()}.${randomUUID()}`;
  const holder = await run(
    `${LOAD} const dismiss = hostSockets.bindForLife('${lifeline}'); console.log('bound'); ${after}`,
  );
  return { holder, lifeline };
}

/** `ends` lists how each of the witness's connections has ended. */
function watch(lifeline: string): { hasEnded: boolean; readonly ends: string[] } {
  const seen = { hasEnded: false, ends: [] as string[] };
  const follow: typeof hostSockets.follow = async (name, signal) => {
    const end = await hostSockets.follow(name, signal);
    seen.ends.push(end);
    return end;
  };
  releases.push(new Witness({ ...hostSockets, follow }, systemTimers).watch(lifeline, () => (seen.hasEnded = true)));
  return seen;
}

describe.each(hasAbstractSockets() ? ['linux'] : [])('on %s', () => {
  test('a witness sees a killed holder end, also one that was frozen before it could accept', async () => {
    const { holder, lifeline } = await startHolder();
    holder.pause();
    const seen = watch(lifeline);
    expect(hostSockets.canBind(lifeline)).toBe(false);
    await new Promise(setImmediate);
    await holder.kill();
    await until('the end is seen', () => seen.hasEnded);
    expect(seen.ends[0]).toBe('closed');
  });

  test('a witness that strangers crowd out reports no running holder, and still sees its end', async () => {
    const { holder, lifeline } = await startHolder();
    const strangers = Array.from({ length: 40 }, () =>
      connect(abstractPath(`lifeline/${lifeline}`)).on('error', () => undefined),
    );
    releases.push(() => strangers.forEach((socket) => socket.destroy()));
    const seen = watch(lifeline);
    await until('it was turned away three times', () => seen.ends.length >= 3);
    expect([seen.hasEnded, seen.ends[0]]).toEqual([false, 'closed']);
    await holder.kill();
    await until('the end is seen', () => seen.hasEnded);
  });

  test('a child that outlives the holder does not keep its name', async () => {
    const { holder, lifeline } = await startHolder(
      `require('node:child_process').spawn('sleep', ['3']).on('spawn', () => console.log('child'))`,
    );
    const seen = watch(lifeline);
    await until('the child runs', () => holder.output.includes('child'));
    await holder.kill();
    expect(hostSockets.canBind(lifeline)).toBe(true);
    await until('the end is seen', () => seen.hasEnded);
  });

  test('a free name to which the witness was never connected proves nothing', async () => {
    const seen = watch(`${hostSockets.place()}.${randomUUID()}`);
    await until('three tries', () => seen.ends.length >= 3);
    expect([seen.hasEnded, new Set(seen.ends)]).toEqual([false, new Set(['unreached'])]);
  });

  test('a holder that has left dismisses its present and its later witnesses', async () => {
    const { holder, lifeline } = await startHolder(`process.on('SIGUSR2', dismiss); console.log('listens')`);
    const present = watch(lifeline);
    await until('it takes the signal', () => holder.output.includes('listens'));
    holder.signal('SIGUSR2');
    await until('the first is dismissed', () => present.ends.length > 0);
    const later = watch(lifeline);
    await until('the second is dismissed', () => later.ends.length > 0);
    await holder.kill();
    expect([present, later]).toEqual(Array(2).fill({ hasEnded: false, ends: ['dismissed'] }));
  });

  test('a worker thread gets no lifeline', async () => {
    const inThread = `${LOAD} console.log(hostSockets.bindForLife('${randomUUID()}'))`;
    const { output } = await run(
      `new (require('node:worker_threads').Worker)(${JSON.stringify(inThread)}, { eval: true })`,
    );
    expect(output).toContain('null');
  });

  test('a lifeline does not keep its process alive', async () => {
    const holder = new TestProcess(process.execPath, ['-e', `${LOAD} hostSockets.bindForLife('${randomUUID()}')`]);
    expect(await holder.succeeds(30_000)).toBe(true);
  });
});
