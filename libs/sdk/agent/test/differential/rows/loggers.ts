import type { Row } from './row.js';

export const loggers: Row[] = [
  {
    title: 'the console prints the same, and no trap of a logged value runs',
    source: `act(() => {
      const { error } = console;
      error('failed: %s', 'twice', new Proxy({}, { getPrototypeOf: () => (say('trap'), null) }), new RangeError('sold out'));
      say(error.name, error.length, Object.keys(console).length);
      process.exitCode = 2;
    });`,
    bare: { end: 2, stderr: 'RangeError: sold out' },
  },
];
