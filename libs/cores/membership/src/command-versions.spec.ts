/** Commands hold from a version of the agreed state on, everywhere from the same entry, and no sooner. */
import fc from 'fast-check';
import { script } from '../testing/any-command.js';
import { applying, command, many, action, rules, said } from '../testing/fixtures.js';
import type { Command } from './command.js';
import { hindranceTo, HOLDS_FROM } from './command-versions.js';
import { Membership } from './membership.js';

/** As if they had come with version 2. */
const LATER = ['cordon', 'grade'] as const;
const table = HOLDS_FROM as Record<string, number>;
const asIfLater = (): void => LATER.forEach((kind) => (table[kind] = 2));
afterEach(() => LATER.forEach((kind) => (table[kind] = 1)));

test('the commands of version 1 are those of the first release, which knows no others', () => {
  const first = Object.entries(HOLDS_FROM).flatMap(([kind, version]) => (version === 1 ? [kind] : []));
  // Never to be changed: coordinators of that release end at a kind that they do not know.
  expect(first.toSorted().join(' ')).toBe(
    'admit brake clear cordon describe down drain evict grade join leave left many published reap release rules suspect uncordon',
  );
});

test('a later command is refused with the way to have it, also as one of many', () => {
  asIfLater();
  for (const wanted of [action('cordon'), many(command('join'), action('cordon'))]) {
    expect(hindranceTo(wanted, 1)).toMatch(
      /^'cordon' holds from version 2 of the agreed state on, which has version 1: .*`muster raft upgrade`$/,
    );
    expect(hindranceTo(wanted, 2)).toBeNull();
  }
  expect(hindranceTo(many(command('join')), 1)).toBeNull();
});

test('one that was agreed on all the same does nothing before its version, and its neighbours go on', () => {
  asIfLater();
  const { membership, apply } = applying();
  const outcome = apply(many(command('join'), action('cordon'), command('admit')));
  expect(outcome.kind === 'many' && outcome.outcomes.map(said)).toEqual(['JOINING', 'not-yet', 'HEALTHY']);
  membership.raise(2);
  expect(apply(action('cordon'))).toMatchObject({ kind: 'changed', change: { member: { marks: ['cordoned'] } } });
});

test('of an entry with a command that nobody knows nothing is applied', () => {
  const { membership, apply } = applying();
  apply(command('join'));
  const before = JSON.stringify(membership.snapshot());
  const strange = { ...command('admit'), kind: 'toString' } as unknown as Command;
  for (const entry of [strange, many(command('admit'), strange as never)])
    expect(() => apply(entry)).toThrow(/knows every command of the log.*"toString"/);
  expect(JSON.stringify(membership.snapshot())).toBe(before);
});

test('a log that is raised anywhere gives the same state on a replica that saw it all and on one that began with a snapshot', () => {
  asIfLater();
  const play = (membership: Membership, commands: readonly Command[], from: number, raisedAt: number): Membership => {
    commands.forEach((it, at) => {
      if (from + at === raisedAt) membership.raise(2);
      membership.apply({ index: from + at + 1, term: 1, command: it });
    });
    return membership;
  };
  fc.assert(
    fc.property(script, fc.nat(60), fc.nat(60), (commands, cut, raisedAt) => {
      const one = play(new Membership(rules), commands, 0, raisedAt);
      const head = play(new Membership(rules), commands.slice(0, cut), 0, raisedAt).snapshot();
      const taken = JSON.parse(JSON.stringify(head)) as typeof head;
      const rest = play(new Membership(rules, taken), commands.slice(cut), Math.min(cut, commands.length), raisedAt);
      expect(JSON.stringify(rest.snapshot())).toBe(JSON.stringify(one.snapshot()));
    }),
  );
});

test('a snapshot of version 1 says nothing of versions, as that of the first release; a later one is none that it takes', () => {
  const membership = new Membership(rules);
  const first = membership.snapshot();
  expect([first.v, Object.keys(first).join(' ')]).toEqual([
    2,
    'v index term rules rulesIndex time members brakes publishedIndex outboxDropped forgottenIndex changes',
  ]);
  membership.raise(2);
  expect(membership.snapshot()).toEqual({ ...first, v: 3, stateVersion: 2 });
  expect(new Membership(rules, membership.snapshot()).stateVersion).toBe(2);
});
