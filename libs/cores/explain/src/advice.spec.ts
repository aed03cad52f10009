import { asCommand, splitAdvice } from './advice.js';

describe('splitAdvice', () => {
  it('separates commands from the prose around them', () => {
    expect(splitAdvice(`Find the lock: ${asCommand('SELECT 1;')} Then end it: ${asCommand('KILL 7;')}`)).toEqual([
      { text: 'Find the lock:' },
      { command: 'SELECT 1;' },
      { text: 'Then end it:' },
      { command: 'KILL 7;' },
    ]);
  });

  it('keeps advice without a complete command as it is', () => {
    expect(splitAdvice('Run `SELECT pid FR…')).toEqual([{ text: 'Run `SELECT pid FR…' }]);
    expect(splitAdvice('')).toEqual([]);
  });
});
