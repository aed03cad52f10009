import fc from 'fast-check';
import {
  EMPTY_LEDGER,
  ENDED,
  fingerprintOf,
  keyOf,
  learn,
  type Ledger,
  linesIn,
  settle,
  type TokenState,
} from './token-state.js';

const [A, B, C] = ['a', 'b', 'c'].map((letter) => letter.repeat(32)) as [string, string, string];
const PIN = '0123456789abcdef'.repeat(2);
const stateOf = (roles: string, agent?: string): TokenState => ({
  roles,
  handedOut: agent === undefined ? {} : { agent },
  ledger: EMPTY_LEDGER,
});
const accepted = ({ roles }: TokenState): string[] => linesIn(roles).map(({ token }) => token);

const anyToken = fc.constantFrom(A, B, C);
const anyCommand = fc.oneof(
  anyToken.map((token): Partial<Ledger> => ({ issued: [{ grant: 'agent', token }] })),
  fc.tuple(anyToken, fc.constantFrom(ENDED, 50, 150, 200)).map(([token, at]) => ({ ends: { [keyOf(token)]: at } })),
);

test('servers that hear of the same commands, in any order and more than once, accept the same tokens', () => {
  const orders = fc
    .array(anyCommand, { minLength: 1 })
    .chain((all) => fc.tuple(fc.constant(all), fc.shuffledSubarray([...all, ...all], { minLength: 2 * all.length })));
  const after = (commands: readonly Partial<Ledger>[]): TokenState =>
    commands.reduce((state, command) => settle(learn(state, command, null), 100), stateOf(''));
  fc.assert(
    fc.property(orders, ([first, second]) => {
      const [here, there] = [after(first), after(second)];
      expect(accepted(there).toSorted()).toEqual(accepted(here).toSorted());
      expect(fingerprintOf(there.ledger)).toBe(fingerprintOf(here.ledger));
      const over = first.flatMap(({ ends = {} }) => Object.keys(ends).filter((key) => (ends[key] ?? 0) <= 100));
      expect(accepted(here).filter((token) => over.includes(keyOf(token)))).toEqual([]);
    }),
  );
});

test('a replaced token works until its end, is no longer handed out, and stays ended if the clock goes back', () => {
  const news = { issued: [{ grant: 'agent', token: B }], ends: { [keyOf(A)]: 100 } };
  const during = settle(learn(stateOf(`agent ${A}\n`, A), news, null), 99);
  expect([accepted(during), during.handedOut]).toEqual([[A, B], { agent: B }]);
  const restored = { ...settle(during, 100), roles: during.roles };
  expect(accepted(settle(restored, 1))).toEqual([B]);
});

test('a token is revoked with and without its pin, and all other lines stay as they were written', () => {
  const roles = `# ours\r\nagent ${A}~${PIN}\r\n\r\nviewer,name:x   ${B}\r\noperator ${A}`;
  const state = settle(learn(stateOf(roles), { ends: { [keyOf(A)]: ENDED } }, null), 1);
  expect(state.roles).toBe(`# ours\r\n\r\nviewer,name:x   ${B}\r\n`);
});

test('a line that was deleted by hand is neither written again nor handed out', () => {
  const issued = learn(stateOf(`agent ${B}`, A), { issued: [{ grant: 'agent', token: A }] }, PIN);
  expect(issued.roles).toBe(`agent ${B}\nagent ${A}~${PIN}\n`);
  const state = settle(learn({ ...issued, roles: `agent ${B}\n` }, issued.ledger, PIN), 1);
  expect([accepted(state), state.handedOut]).toEqual([[B], { agent: B }]);
});

test("a line that is added by hand does not displace the server's token, and a limited one is never handed out", () => {
  expect(settle(stateOf(`agent ${A}\nagent ${B}\n`, A), 1).handedOut).toEqual({ agent: A });
  expect(settle(stateOf(`agent,service:billing ${B}\n`, A), 1).handedOut).toEqual({});
});
