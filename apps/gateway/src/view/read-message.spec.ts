import { memberOf, pulseOf } from '../../testing/members.js';
import { isLongPulse, readLongPulse, readMessage } from './read-message.js';

const pulses = Array.from({ length: 2000 }, (_, at) => memberOf(`member-${at}`));
const pulse = { ...pulseOf(memberOf('a')), pulses };
const eachWith = (facts: object) => ({ ...pulse, pulses: pulses.map((one) => ({ ...one, ...facts })) });

test.each([
  ['as coordinators write it', pulse, 'pulse'],
  ['with a field after the readings', { ...pulse, ageMs: 7 }, 'pulse'],
  ['with another list of members', { ...pulse, later: pulses }, 'pulse'],
  ['with lists of members inside readings', eachWith({ peers: [{ nodeId: 'a' }, { nodeId: 'b' }] }), 'pulse'],
  ['with JSON inside texts', eachWith({ healthGate: { factor: 1, by: '},{"nodeId":' } }), 'pulse'],
  ['with an invalid reading', { ...pulse, pulses: [...pulses, { nodeId: 'a' }] }, 'unreadable'],
])('a long pulse %s reads the same in slices as in one piece', async (_, message, kind) => {
  const text = JSON.stringify(message);
  const read = await readLongPulse(text);
  expect([isLongPulse(text), read.kind]).toEqual([true, kind]);
  expect(JSON.stringify(read)).toBe(JSON.stringify(readMessage(text)));
});

test('other work goes on while a long pulse is read', async () => {
  const other = new Promise((resolve) => setImmediate(resolve, 'other'));
  expect(await Promise.race([readLongPulse(JSON.stringify(pulse)), other])).toBe('other');
});
