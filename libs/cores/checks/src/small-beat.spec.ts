import { type Beat, beatSchema, smallBeatSchema } from '@muster/contracts';
import { registered, unchecked } from '../testing/members.js';
import { fullBeat, type KnownNode } from './small-beat.js';

const NEW = 1000 * 1024;
const beatOf = (given: object, known: Partial<KnownNode> = {}): Beat =>
  fullBeat(
    smallBeatSchema.parse({ nodeId: 'a', service: 'web', address: 'host:80', ...given }),
    { latestBeat: undefined, agreed: undefined, ...known },
    { ms: 5, unixMs: 1000 },
  );
const latestBeat = (incarnation: number, seq: number) => ({ latestBeat: { incarnation, seq } });
const heardAt = (lastBeatUnixMs: number) => ({
  latestBeat: { incarnation: 7, seq: 3, state: 'running' as const, lastBeatUnixMs },
});

test.each([
  ['an unknown node begins', {}, {}, [NEW, 1]],
  ['a heard node goes on', {}, latestBeat(7, 3), [7, 4]],
  ['the agreed number counts if it is greater', {}, { ...latestBeat(1, 3), agreed: unchecked('a', {}, 9) }, [1, 10]],
  ['a node that was DOWN goes on', {}, { agreed: unchecked('a', { status: 'DOWN' }, 2) }, [1, 3]],
  ['a node that has left begins again', {}, { agreed: unchecked('a', { status: 'LEFT' }, 2) }, [NEW, 1]],
  ['it begins again only once', {}, { ...latestBeat(7, 1), agreed: unchecked('a', { status: 'LEFT' }) }, [7, 2]],
  ['it follows an agent', {}, { agreed: unchecked('a', { probeUrl: 'tcp://host:1' }) }, [NEW, 1]],
  ['it follows a checked member', {}, { agreed: unchecked('a', { checked: registered('a').checked }) }, [NEW, 1]],
  ['a slow clock does no harm', {}, { agreed: unchecked('a', { status: 'LEFT', incarnation: NEW + 5 }) }, [NEW + 6, 1]],
  ['a copy keeps the number', {}, heardAt(900), [7, 3]],
  ['a beat after half an interval is no copy', {}, heardAt(500), [7, 4]],
  ['a beat with another state is no copy', { state: 'left' }, heardAt(900), [7, 4]],
  ['a beat after the clock was set back is no copy', {}, heardAt(5000), [7, 4]],
  ['a given incarnation holds', { incarnation: 8 }, latestBeat(7, 3), [8, 1]],
])('%s', (_, given, known, numbers) => {
  const { incarnation, seq } = beatOf(given, known);
  expect([incarnation, seq]).toEqual(numbers);
});

test.each([
  [{}, { unmeasured: { cpu: true, memory: true, eventLoop: true, errors: true } }],
  [
    { cpu: 0, memory: 0.5, errorRate: 0.1 },
    { cpuProcess: 0, memory: 0.5, errorRate: 0.1, unmeasured: { cpu: false, memory: false, errors: false } },
  ],
])('%j gives a valid beat that marks what is not measured', (given, vitals) => {
  expect(beatSchema.parse(beatOf(given))).toMatchObject({ httpUrl: 'http://host:80', probeUrl: null, vitals });
});
