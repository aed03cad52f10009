import { readFileSync } from 'node:fs';
import {
  decodeEventMessage,
  decodeHeartbeatMessage,
  decodeLogMessage,
  decodeMembershipMessage,
} from './topic-messages.js';

const bytesOf = (file: string): Buffer => readFileSync(new URL(`../testdata/${file}`, import.meta.url));
const jsonOf = (file: string): object => JSON.parse(bytesOf(file).toString()) as object;
/** As kafkajs gives a value, as a client with a string deserializer does, and as NestJS does. */
const formsOf = (file: string): unknown[] => [bytesOf(file), bytesOf(file).toString(), jsonOf(file)];

test.each([
  ['cluster-event.v1.json', decodeEventMessage],
  ['brake-event.v1.json', decodeEventMessage],
  ['beat.v1.json', decodeHeartbeatMessage],
  ['log-record.v1.json', decodeLogMessage],
])('%s is read from bytes, from text and from parsed JSON', (file, decode) => {
  for (const value of formsOf(file)) expect(decode({ value })).toMatchObject({ kind: 'ok', value: jsonOf(file) });
});

test('a compact heartbeat is read from bytes', () => {
  expect(decodeHeartbeatMessage({ value: bytesOf('compact-beat.v1.bin') })).toMatchObject({
    kind: 'ok',
    value: { v: 1 },
  });
});

test("a member's record is read in each form, and fields of a later release are ignored", () => {
  const member = jsonOf('member.v1.json') as { nodeId: string };
  for (const value of [...formsOf('member.v1.json'), { ...member, later: 1, reasonFacts: { kind: 'later' } }])
    expect(decodeMembershipMessage({ key: member.nodeId, value })).toEqual({
      kind: 'ok',
      value: { kind: 'member', nodeId: member.nodeId, member },
    });
});

test.each(['shop-1', Buffer.from('shop-1')])(
  'a record without a value removes the member that its key names',
  (key) => {
    expect(decodeMembershipMessage({ key, value: null })).toEqual({
      kind: 'ok',
      value: { kind: 'removed', nodeId: 'shop-1' },
    });
  },
);

test.each([
  [{ key: null, value: null }, 'malformed', 'neither a value nor a key'],
  [{ key: 'a', value: 'no JSON' }, 'malformed', 'is not JSON'],
  [{ key: 'a', value: { v: 1 } }, 'malformed', 'nodeId'],
  [{ key: 'a', value: { v: 2 } }, 'unknown-version', 'upgrade the reader first'],
  // The payload of a NestJS handler, in place of the record.
  [jsonOf('member.v1.json'), 'malformed', 'pass the Kafka record'],
])('what cannot be read gives a reason, and removes nobody: %#', (message, kind, words) => {
  expect(decodeMembershipMessage(message)).toMatchObject({ kind, reason: expect.stringContaining(words) });
});
