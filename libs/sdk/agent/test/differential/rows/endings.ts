import { gets, type Row } from './row.js';

export const endings: Row[] = [
  {
    title: 'an uncaught exception',
    source: `process.on('exit', say); listen().then(() => setImmediate(() => { throw new RangeError('sold out'); }));`,
    bare: { end: 1, stderr: 'RangeError: sold out' },
  },
  {
    title: 'an unhandled rejection with a value that is no error',
    source: 'listen().then(() => Promise.reject(Object.create(null)));',
    bare: { end: 1, stderr: 'ERR_UNHANDLED_REJECTION' },
  },
  {
    title: 'own handlers of exceptions and rejections, and a warning',
    source: `act(async () => {
      setImmediate(() => { throw null; });
      say(await once(process, 'uncaughtException'));
      const late = Promise.reject('late');
      say(await once(process, 'unhandledRejection'));
      setImmediate(() => late.catch(say));
    });`,
    bare: { stdout: /uncaughtException.*late/s, stderr: 'PromiseRejectionHandledWarning' },
  },
  ...Object.entries({
    throws: ["throw new RangeError('sold out');", 'RangeError: sold out'],
    'has a syntax error': ['const = 1;', 'SyntaxError'],
    'needs a missing one': ["require('./missing.cjs');", 'MODULE_NOT_FOUND'],
  } as const).map(([fault, [text, stderr]]): Row => ({
    title: `a module that ${fault} at the start`,
    agent: 'reports-failed-start',
    source: "require('./broken.cjs');",
    files: { 'broken.cjs': text },
    bare: { end: 1, stderr },
  })),
  {
    title: 'a natural end with `exitCode`, and the number of `beforeExit` events',
    source: `let count = 0;
      process.on('beforeExit', () => ++count < 3 && setImmediate(() => {})).on('exit', (code) => say('exit', code, count));
      act(() => { process.exitCode = 4; });`,
    bare: { end: 4, stdout: 'exit 4 3' },
  },
  {
    title: '`process.exit` runs no pending callback, and a listener changes the code',
    source: `listen().then(() => {
      process.on('exit', () => { process.exitCode = 9; });
      setImmediate(say, 'immediate'); process.nextTick(say, 'tick');
      process.exit(0);
    });`,
    bare: { end: 9, stdout: /running\n$/ },
  },
  {
    title: 'a top-level await that never settles',
    main: 'main.mjs',
    source: 'await act(() => {}); await new Promise(() => {});',
    bare: { end: 13, stderr: /^$|unsettled top-level await/ },
  },
  {
    title: 'a natural end while Muster is unreachable',
    agent: 'cannot-join',
    source: `process.on('beforeExit', () => say('beforeExit')); serve((_, response) => response.end('hello'));`,
    steps: gets('/'),
    bare: { statuses: [200], stdout: 'beforeExit' },
  },
  {
    title: 'a crash while Muster is unreachable',
    agent: 'cannot-join',
    source: `listen().then(() => { throw new RangeError('sold out'); });`,
    bare: { end: 1, stderr: 'RangeError: sold out' },
  },
];
