import { BrokerRoster } from './broker-roster.js';

const ALL = ['a:1', 'b:1', 'c:1'];

function knowing(...answering: string[]): BrokerRoster {
  const roster = new BrokerRoster(['bootstrap:1']);
  for (const address of answering) roster.answered(address, ALL);
  return roster;
}

it('starts at a broker that answers, and at the configured address last', () => {
  expect(knowing().candidates()).toEqual(['bootstrap:1']);
  expect(knowing('bootstrap:1', 'c:1').candidates()).toEqual(['c:1', 'a:1', 'b:1', 'bootstrap:1']);
});

it('loses a broker once the others no longer list it, and not for its silence', () => {
  const roster = knowing('a:1', 'b:1', 'c:1');
  roster.forget('a:1');
  expect(roster.answered('b:1', ALL)).toEqual([]);
  expect(roster.answered('b:1', ['b:1', 'c:1'])).toEqual([]);
  expect(roster.answered('c:1', ['b:1', 'c:1'])).toEqual(['a:1']);
  expect(roster.answered('c:1', ['b:1', 'c:1'])).toEqual([]);
  expect([...roster.lost]).toEqual(['a:1']);
  roster.answered('b:1', ALL);
  expect([...roster.lost]).toEqual([]);
});

it('does not believe a broker that still answers but is cut off from the others', () => {
  const roster = knowing('a:1');
  expect(roster.answered('b:1', ['b:1', 'c:1'])).toEqual(['a:1']);
  roster.answered('a:1', ALL);
  expect(roster.listed).toEqual(['b:1', 'c:1']);
  expect(roster.candidates()[0]).toBe('b:1');
});

it('never loses the only broker, nor all of them', () => {
  const single = new BrokerRoster(['a:1']);
  expect(single.answered('a:1', ['a:1'])).toEqual([]);
  single.answered('b:1', ['b:1']);
  expect([...single.lost]).toEqual([]);
});

it('tries lost brokers again when none answers', () => {
  const roster = knowing('b:1');
  roster.answered('b:1', ['b:1', 'c:1']);
  roster.reset();
  expect([...roster.lost]).toEqual([]);
});
