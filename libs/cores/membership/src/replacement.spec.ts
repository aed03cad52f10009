/** Members that were replaced under another name are dropped sooner, from version 2 of the agreed state on. */
import { applying, command, many, action, rules, said, T0 } from '../testing/fixtures.js';
import type { Command, RulesCommand } from './command.js';
import { Membership } from './membership.js';
import { rulesIn } from './rules.js';

const MINUTE_MS = 60_000;
const SOON_MS = rules.replacedAfterMs ?? 0;

/** A service of so many members, `a`, `b` ..., all HEALTHY, and what happens to it at which time. */
function service(size: number, version = 2) {
  const { membership, apply } = applying();
  membership.raise(version);
  const at = (ms: number) => ({ atUnixMs: T0 + ms, incarnation: 1, seq: 1 });
  const join = (nodeId: string, ms = 0): void => {
    apply(command('join', { ...at(ms), nodeId }));
    apply(command('admit', { ...at(ms), nodeId }));
  };
  const down = (nodeId: string, ms: number): Command => command('down', { ...at(ms), nodeId, failure: 'crashed' });
  for (const nodeId of 'abcdefg'.slice(0, size)) join(nodeId);
  return {
    membership,
    apply,
    join,
    down,
    goes: (nodeId: string, ms: number) => apply(down(nodeId, ms)),
    reap: (nodeId: string, ms: number) =>
      said(apply(command('reap', { ...at(ms), nodeId, reason: { kind: 'text', text: 'replaced' } }))),
    reapable: (ms: number) => membership.reapable(T0 + ms).map(({ record }) => record.nodeId),
  };
}

test('who went is forgotten ten minutes later when its service has as many HEALTHY members as before, and not sooner', () => {
  const { goes, join, reap, reapable, membership } = service(3);
  goes('a', 0);
  expect(membership.forgetting('a')).toEqual({ atUnixMs: T0 + rules.reapAfterMs, others: { needed: 3, healthy: 2 } });
  expect([reapable(SOON_MS), reap('a', MINUTE_MS)]).toEqual([[], 'too-early']);
  join('pod-9', MINUTE_MS);
  expect(membership.forgetting('a')).toEqual({ atUnixMs: T0 + SOON_MS, others: { needed: 3, healthy: 3 } });
  expect(reapable(SOON_MS - 1)).toEqual([]);
  expect(reapable(SOON_MS)).toEqual(['a']);
  expect(reap('a', SOON_MS)).toBe('DOWN + removed');
  expect(membership.member('a')).toBeUndefined();
});

test('the last one of a service is not forgotten for it, and one that never served is when another one does', () => {
  const { goes, join, apply, reapable } = service(1);
  goes('a', 0);
  apply(command('join', { nodeId: 'b', incarnation: 1, seq: 1 }));
  goes('b', 0);
  expect(reapable(SOON_MS)).toEqual([]);
  join('c');
  expect(reapable(SOON_MS)).toEqual(['a', 'b']);
});

test('members that go together, or one soon after the other, are one loss: all have to be replaced', () => {
  const { apply, down, goes, join, reapable } = service(5);
  apply(many(...[down('a', 0), down('b', 0)].flatMap((it) => (it.kind === 'down' ? [it] : []))));
  goes('c', SOON_MS - 1);
  for (const nodeId of ['x', 'y']) {
    join(nodeId, SOON_MS);
    expect(reapable(3 * SOON_MS)).toEqual([]);
  }
  join('z', SOON_MS);
  expect(reapable(3 * SOON_MS)).toEqual(['a', 'b', 'c']);
});

test('a loss that was never made good does not keep the next one, long after it, from being replaced', () => {
  const { goes, join, reapable } = service(4);
  goes('a', 0);
  goes('b', SOON_MS);
  join('x', SOON_MS + 1);
  expect(reapable(2 * SOON_MS)).toEqual(['b']);
});

test('members of other services replace nobody', () => {
  const { goes, apply, reapable } = service(2);
  goes('a', 0);
  const other = command('join', { nodeId: 'x', incarnation: 1, seq: 1 });
  if (other.kind !== 'join') throw new Error('no join');
  apply({ ...other, profile: { ...other.profile, service: 'gateway' } });
  apply(command('admit', { nodeId: 'x', incarnation: 1, seq: 1 }));
  expect(reapable(SOON_MS)).toEqual([]);
});

test.each(['cordon', 'evict'] as const)('what an operator said (%s) is not forgotten with it', (kind) => {
  const { goes, join, apply, reapable, reap, membership } = service(2);
  goes('a', 0);
  apply(action(kind));
  join('x');
  expect([reapable(SOON_MS), reap('a', SOON_MS)]).toEqual([[], 'too-early']);
  expect(membership.forgetting('a')?.others).toBeNull();
  expect(reapable(rules.reapAfterMs)).toEqual(['a']);
});

test('one that comes back is a member like any other, and begins anew when it goes again', () => {
  const { goes, apply, reapable, membership } = service(2);
  goes('a', 0);
  apply(command('join', { incarnation: 2, seq: 1, atUnixMs: T0 + MINUTE_MS }));
  expect(membership.member('a')?.gone).toBeUndefined();
  expect(membership.forgetting('a')).toBeNull();
  expect(reapable(SOON_MS)).toEqual([]);
});

test('under version 1 of the agreed state nothing of this holds, nor for those who went under it', () => {
  const { goes, join, reapable, reap, membership } = service(2, 1);
  goes('a', 0);
  join('x');
  expect([reapable(SOON_MS), reap('a', SOON_MS)]).toEqual([[], 'too-early']);
  membership.raise(2);
  expect(reapable(SOON_MS)).toEqual([]);
});

test('the rules of version 1 are those of the first release; with version 2 the leader has more to propose', () => {
  const membership = new Membership(rules);
  const propose = (index: number): RulesCommand => ({
    kind: 'rules',
    term: 1,
    atUnixMs: T0 + index,
    reason: { kind: 'text', text: 'settings' },
    rules: rulesIn(membership.stateVersion, rules),
  });
  membership.apply({ index: 1, term: 1, command: propose(1) });
  expect(membership.rules).not.toHaveProperty('replacedAfterMs');
  expect(membership.needsRules(rules)).toBe(false);
  membership.raise(2);
  expect(membership.needsRules(rules)).toBe(true);
  membership.apply({ index: 2, term: 1, command: propose(2) });
  expect([membership.rules, membership.needsRules(rules)]).toEqual([rules, false]);
});
