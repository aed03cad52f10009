import { asCommand, shortenAdvice, splitAdvice } from './advice.js';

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

describe('shortenAdvice', () => {
  const advice = 'Check: `SELECT 1;` Then: `DELETE FROM a WHERE b;` Done.';

  it.each([
    [advice.length, advice],
    [advice.length - 1, 'Check: `SELECT 1;` Then: `DELETE FROM a WHERE b;` Don…'],
    [40, 'Check: `SELECT 1;` Then: …'],
    [19, 'Check: `SELECT 1;`…'],
    [18, 'Check: …'],
  ])('to %i characters gives %s', (lengthMax, shortened) => expect(shortenAdvice(advice, lengthMax)).toBe(shortened));

  it('keeps each command whole or not at all, at every length', () => {
    for (let lengthMax = 1; lengthMax <= advice.length; lengthMax++) {
      const shortened = shortenAdvice(advice, lengthMax);
      expect(shortened.length).toBeLessThanOrEqual(lengthMax);
      expect(shortened.replace('`SELECT 1;`', '').replace('`DELETE FROM a WHERE b;`', '')).not.toContain('`');
    }
  });
});
