import { createRequire } from 'node:module';
import type { Row } from './row.js';

/** The root of the workspace has an older release. */
const SIGNAL_EXIT = `require(${JSON.stringify(createRequire(import.meta.url).resolve('signal-exit'))}).onExit(say)`;

/** `code` runs in a member that listens as `server`. Then the signal is sent. */
const signalled = (title: string, code: string, bare: Row['bare'], signal: NodeJS.Signals = 'SIGTERM'): Row => ({
  title: `${signal} ${title}`,
  source: `process.on('exit', (code) => say('exit', code)); listen().then((server) => { ${code}; say('armed'); });`,
  steps: [{ output: 'armed' }, { signal }],
  bare,
});

export const signals: Row[] = [
  ...(['SIGTERM', 'SIGINT', 'SIGUSR2'] as const).map((end) => signalled('without a handler', '', { end }, end)),
  { ...signalled('while Muster is unreachable', '', { end: 'SIGTERM' }), agent: 'cannot-join' },
  signalled(
    'with handlers that close the server',
    "process.on('SIGTERM', say).once('SIGTERM', () => server.close()).prependOnceListener('SIGTERM', () => say('first'))",
    { stdout: 'first\nSIGTERM 15\nexit 0' },
  ),
  signalled('with a handler that exits', "process.on('SIGINT', () => process.exit(130))", { end: 130 }, 'SIGINT'),
  signalled('with a handler that throws', "process.on('SIGTERM', () => { throw new RangeError('sold out'); })", {
    end: 1,
    stderr: 'sold out',
  }),
  signalled(
    'is raised again later, if no listener is left',
    "process.once('SIGTERM', () => setImmediate(() => process.listenerCount('SIGTERM') === 0 ? process.kill(process.pid) : server.close()))",
    { end: 'SIGTERM' },
  ),
  signalled('after `removeAllListeners`', "process.on('SIGTERM', say).removeAllListeners('SIGTERM')", {
    end: 'SIGTERM',
  }),
  signalled(
    'with a handler that is added only if there is none',
    "if (process.listenerCount('SIGTERM') === 0) process.on('SIGTERM', () => server.close())",
    { stdout: 'exit 0' },
  ),
  signalled('with signal-exit', SIGNAL_EXIT, { end: 'SIGTERM', stdout: 'null SIGTERM' }),
  {
    title: 'SIGTERM with signal-exit, loaded before the program listens',
    source: `${SIGNAL_EXIT}; listen();`,
    steps: [{ signal: 'SIGTERM' }],
    bare: { end: 'SIGTERM', stdout: 'null SIGTERM' },
  },
  signalled(
    'with ten own listeners for each event of the end',
    `for (const name of ['SIGTERM', 'SIGINT', 'exit', 'beforeExit', 'uncaughtExceptionMonitor'])
      for (let n = name === 'exit' ? 1 : 0; n < 10; n++) process.on(name, () => server.close())`,
    { stdout: 'exit 0' },
  ),
  signalled(
    'with a wrapper of `process.emit` that reads the name as text',
    'const { emit } = process; process.emit = (name, ...values) => emit.call(process, name.trim(), ...values)',
    { end: 'SIGTERM' },
  ),
  signalled('after `removeAllListeners` for all events', 'process.removeAllListeners()', { end: 'SIGTERM' }),
  {
    ...signalled('with signal-exit in an earlier preload', '', { end: 'SIGTERM', stdout: 'null SIGTERM' }),
    files: { 'other.cjs': `const { say } = require('./kit.cjs'); ${SIGNAL_EXIT}` },
    env: { NODE_OPTIONS: '--require ./other.cjs' },
  },
  {
    title: 'a second SIGINT after a handler for the first',
    source: "process.once('SIGINT', () => setImmediate(say, 'once more')); listen();",
    steps: [{ signal: 'SIGINT' }, { output: 'once more' }, { signal: 'SIGINT' }],
    bare: { end: 'SIGINT' },
  },
  {
    title: 'SIGTERM that is only emitted',
    source: "act(() => say('handled', process.emit('SIGTERM', 'SIGTERM')));",
    bare: { stdout: 'handled false' },
  },
  {
    title: 'SIGTERM without a handler, while the event loop is blocked for good and the hooks of signals are off',
    // With these hooks, a signal takes effect only when the loop moves again.
    env: { MUSTER_DISABLE_HOOKS: 'signals' },
    source:
      "listen().then(() => { say('blocked'); for (const cell = new Int32Array(new SharedArrayBuffer(4)); ; ) Atomics.wait(cell, 0, 0, 5); });",
    steps: [{ output: 'blocked' }, { signal: 'SIGTERM' }],
    bare: { end: 'SIGTERM' },
  },
  {
    title: 'SIGTERM with a handler, while the event loop is blocked',
    source: "listen().then((server) => { process.on('SIGTERM', () => server.close()); block(); say('free'); });",
    steps: [{ output: 'blocked' }, { signal: 'SIGTERM' }],
    bare: { stdout: 'free' },
  },
  {
    title: 'SIGTERM without a handler, while the event loop is blocked for a while',
    source: 'listen().then(() => block());',
    steps: [{ output: 'blocked' }, { signal: 'SIGTERM' }],
    bare: { end: 'SIGTERM' },
  },
  {
    title: 'SIGTERM without a handler, during the last work of a program',
    source: 'act(() => block());',
    steps: [{ output: 'blocked' }, { signal: 'SIGTERM' }],
    bare: { end: 'SIGTERM' },
  },
  {
    ...signalled('with a handler in an earlier preload', '', { end: 7 }),
    files: { 'other.cjs': "process.once('SIGTERM', () => setImmediate(process.exit, 7));" },
    env: { NODE_OPTIONS: '--require ./other.cjs' },
  },
];
