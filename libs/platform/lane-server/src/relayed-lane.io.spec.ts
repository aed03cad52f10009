import { beat, start } from '../testing/running-lanes.js';
import type { Lanes } from './lanes.js';

describe('a relayed lane', () => {
  const turn = (lanes: Lanes, messages: unknown[] = [], { isFirst = false, authorization = 'Bearer one' } = {}) => {
    const answer = lanes.exchange({ nodeId: 'n', incarnation: 7, isFirst, messages }, { authorization, address: '' });
    return 'code' in answer ? answer.code : answer.messages.map(({ kind }) => kind);
  };

  test('is welcomed at its first request, and fetches with later ones what was said meanwhile', async () => {
    const { lanes, marked, seen } = await start();
    expect(turn(lanes, [{ v: 1, kind: 'beat', beat: beat({ nodeId: 'n' }) }])).toEqual(['welcome', 'drain', 'heard']);
    expect(turn(lanes, ['nonsense'])).toEqual([]);
    lanes.follow([marked(['draining'], 'for a test')]);
    expect(turn(lanes)).toEqual(['drain']);
    expect(seen.beats).toHaveLength(1);
  });

  test('is welcomed again if it asks for that, or comes with another credential, and takes one place', async () => {
    const { lanes } = await start({ lanesMax: 1 });
    turn(lanes);
    expect(turn(lanes, [], { isFirst: true })).toEqual(['welcome', 'drain']);
    expect(turn(lanes, [], { authorization: 'Bearer two' })).toEqual(['welcome', 'drain']);
    lanes.close();
    expect(turn(lanes)).toBe('COORDINATOR_ENDING');
  });

  test('is no evidence and no witness, and does not displace a direct lane', async () => {
    const { lanes, seen, welcomed } = await start();
    turn(lanes);
    turn(lanes, [], { isFirst: true });
    expect(await lanes.ask('n', { nodeId: 'm', incarnation: 1, probeUrl: null, httpUrl: null }, 100)).toBeNull();
    expect(seen.changes).toEqual([]);
    await welcomed();
    turn(lanes, [], { isFirst: true });
    expect([seen.changes, lanes.nodeCount]).toEqual([['n/7 open'], 1]);
  });
});
