import { compactList, compactText, NO_TAGS } from './compact-format.js';
import { decodeClassicGroups, decodeConsumerGroups } from './group-descriptions.js';

const int32 = (value: number): number[] => [24, 16, 8, 0].map((shift) => (value >> shift) & 255);
const NULL = 0;
const assignment = (...partitions: number[]): number[] => [
  ...compactList([
    [...Array<number>(16).fill(7), ...compactText('orders'), ...compactList(partitions.map(int32)), NO_TAGS],
  ]),
  NO_TAGS,
];
const member = [
  [compactText('m-1'), NULL, NULL, int32(4), compactText('billing'), compactText('/10.0.0.2')],
  [compactList([compactText('orders')]), NULL, assignment(0, 1), assignment(0)],
  // One tag that this client does not know.
  [1, 9, 2, 0xff, 0xff],
].flat(2);
const group = [
  0,
  0,
  NULL,
  compactText('billing'),
  compactText('Reconciling'),
  int32(5),
  int32(5),
  compactText('uniform'),
];
const ANSWER = Buffer.from(
  [NO_TAGS, int32(0), compactList([[group, compactList([member]), int32(1 << 8), NO_TAGS].flat(2)]), NO_TAGS].flat(),
);

test('a member that has yet to give up a partition is told from the answer', () => {
  expect(decodeConsumerGroups(ANSWER)).toMatchObject([
    {
      state: 'Reconciling',
      mayRead: false,
      members: [
        {
          memberId: 'm-1',
          isStatic: false,
          isBehind: true,
          assignment: new Map([['orders', [0, 1]]]),
          target: new Map([['orders', [0]]]),
        },
      ],
    },
  ]);
});

test('an answer that is cut short anywhere is an error', () => {
  for (let length = 0; length < ANSWER.length - 1; length++)
    expect(() => decodeConsumerGroups(ANSWER.subarray(0, length))).toThrow(/cut short/);
});

test('an answer with any byte changed is read or refused, and never takes long', () => {
  for (const decode of [decodeConsumerGroups, decodeClassicGroups])
    for (let at = 0; at < ANSWER.length; at++)
      for (const byte of [0, 1, 127, 128, 255]) {
        let outcome: unknown;
        try {
          outcome = decode(Buffer.from(ANSWER).fill(byte, at, at + 1)).length >= 0;
        } catch (error) {
          outcome = (error as Error).message.includes('cut short');
        }
        expect(outcome).toBe(true);
      }
});
