import { type Evidence, MEMBER_STATUSES, type Why, whySchema } from '@muster/contracts';
import { reasonFields } from '@muster/explain';
import pc from 'picocolors';
import { explain } from './explanation.js';

const NOW = 1_795_218_053_000;
const CRASHED = reasonFields({ kind: 'crashed', seenBy: [], hasHungUp: false, silenceMs: 400 });
const evidence = (more: Partial<Evidence> = {}): Evidence => ({
  class: 'alive',
  silenceMs: 400,
  phi: 0.2,
  suspectAfterMs: 2500,
  givenUpAfterMs: 12_000,
  gapMeanMs: 1001,
  gapDeviationMs: 18,
  mainLagMs: 0,
  lane: 'open',
  probes: [],
  phiTrace: [0, 1000, 2000, 3000].map((silenceMs) => ({ silenceMs, phi: silenceMs / 250 })),
  ...more,
});
const why = (more: Partial<Why> = {}): Why => ({
  nodeId: 'producer-1',
  incarnation: 1,
  status: 'HEALTHY',
  ...reasonFields({ kind: 'steady', beats: 3 }),
  changedAtUnixMs: NOW - 60_000,
  index: 12,
  term: 1,
  marks: [],
  now: evidence(),
  withheld: '',
  doubt: '',
  canary: { partition: 3, ageMs: 400 },
  damping: { penalty: 0, suppressAt: 1.5, reuseBelow: 0.75, untilUnixMs: null },
  brake: '',
  lastVerdict: null,
  ...more,
});
const shown = (of: Why, columns: number | null = null): string[] =>
  explain(of, { colours: pc.createColors(false), columns, nowUnixMs: NOW, command: (words) => `muster ${words}` });
const text = (of: Why): string => shown(of).join('\n');
const suspect = why({
  status: 'SUSPECT',
  ...reasonFields({ kind: 'silent', seenBy: [], hasHungUp: false, silenceMs: 2500, phi: 8 }),
  now: evidence({
    class: 'unreachable',
    silenceMs: 3000,
    phi: 12,
    lane: 'closed',
    probes: [
      { by: 'coordinator-1', result: 'silent', ageMs: 300, mainLagMs: 0 },
      { by: 'gateway-1', result: 'answered', ageMs: 5300, mainLagMs: 4100 },
    ],
  }),
  withheld: 'the brake of zone a protects it',
  brake: 'zone a: 4 of 6 members fell silent within one deadline, which is more than the fraction that is let go',
  lastVerdict: {
    status: 'SUSPECT',
    index: 12,
    atUnixMs: NOW - 60_000,
    ...reasonFields({ kind: 'silent', seenBy: [], hasHungUp: false, silenceMs: 2500, phi: 8 }),
    observers: ['coordinator-1'],
    evidence: evidence({ class: 'unreachable' }),
  },
});

test('the samples are what a coordinator would say', () => {
  expect(whySchema.safeParse(suspect).success).toBe(true);
});

describe.each(MEMBER_STATUSES)('%s', (status) => {
  test('has a sentence before the facts, and says what is next', () => {
    const [head, blank, sentence] = shown(why({ status }));
    expect(head).toMatch(new RegExp(`^producer-1 {2}${status} {2}since \\d\\d:\\d\\d:\\d\\d, 60 s ago$`));
    expect(blank).toBe('');
    expect(sentence).toMatch(/^ {2}[A-Z\d].*\.$/);
    expect(text(why({ status }))).toMatch(/^ {2}next {7}\S/m);
  });

  test('fits into 80 columns, but for words that are longer', () => {
    for (const line of [
      ...shown({ ...suspect, status }, 80),
      ...shown(why({ status, marks: ['cordoned', 'damped'], now: null }), 80),
    ])
      expect(line.length).toBeLessThanOrEqual(80);
  });
});

const sentences: ReadonlyArray<{ name: string; of: Why; says: RegExp }> = [
  { name: 'a brake', of: suspect, says: /^ {2}brake {6}not marked DOWN for missing heartbeats alone: zone a: 4 of 6/m },
  {
    name: 'why there is no decision yet',
    of: suspect,
    says: /^ {13}No decision yet: the brake of zone a protects it\.$/m,
  },
  {
    name: 'who looked, and what was found',
    of: suspect,
    says: /^ {2}probes {5}coordinator-1 {2}silent {4}0\.3 s ago\n {13}gateway-1 {6}answered {2}5\.3 s ago, event loop blocked for 4\.1 s$/m,
  },
  {
    name: 'the crash behind a DOWN',
    of: why({
      status: 'DOWN',
      ...CRASHED,
      lastVerdict: {
        status: 'DOWN',
        index: 9,
        atUnixMs: NOW - 1000,
        ...CRASHED,
        observers: ['c1', 'g1'],
        evidence: evidence({ class: 'crashed', probes: [{ by: 'g1', result: 'refused', ageMs: 1, mainLagMs: 0 }] }),
      },
    }),
    says: /^ {2}Its process has ended[^]*seen by c1, g1\n.*probes then: g1 refused\n {2}next {7}It joins again/m,
  },
  {
    name: 'how an order is given here',
    of: why({ marks: ['draining'] }),
    says: /^ {2}to do {6}To send it requests again:\n {15}muster uncordon producer-1$/m,
  },
  {
    name: 'a view that is not trusted',
    of: why({ doubt: 'its loop ran late' }),
    says: /view may be incomplete: its loop ran late; its own heartbeat came back through partition 3 0\.4 s ago/,
  },
  { name: 'a member that is not seen', of: why({ now: null }), says: /this coordinator is not monitoring it/ },
  {
    name: 'of one that was evicted, the order and not an older verdict',
    of: why({
      status: 'DOWN',
      ...reasonFields({ kind: 'operator', action: 'evict', by: 'ada', comment: 'sick' }),
      now: evidence({ class: 'evicted' }),
      lastVerdict: {
        status: 'DOWN',
        index: 9,
        atUnixMs: NOW - 90_000,
        reason: 'stood still',
        observers: [],
        evidence: evidence({ class: 'hung' }),
      },
    }),
    says: /Evicted by ada: sick\.[^]*^ {2}before {5}DOWN at .*: stood still\n {13}hung after/m,
  },
  {
    name: 'an agreed verdict once',
    of: suspect,
    says: /^ {2}verdict {4}unreachable after 0\.4 s without a heartbeat, phi 0\.2, seen by coordinator-1$/m,
  },
  {
    name: 'who set a mark, when, and why',
    of: why({
      marks: ['draining'],
      marked: [
        {
          mark: 'draining',
          ...reasonFields({ kind: 'operator', action: 'drain', by: 'ada', comment: 'release 7' }),
          atUnixMs: NOW - 5000,
        },
      ],
    }),
    says: /^ {2}marks {6}draining since \d\d:\d\d:\d\d by ada: release 7$/m,
  },
  {
    name: 'a time of day',
    of: why({ status: 'JOINING', admission: { beats: 3, notBeforeUnixMs: NOW + 20_000 } }),
    says: /It becomes HEALTHY at \d\d:\d\d:\d\d, in 20 s, if/,
  },
  {
    name: 'a blocked event loop',
    of: why({ now: evidence({ mainLagMs: 800 }) }),
    says: /^ {2}event loop blocked for 0\.8 s$/m,
  },
  { name: 'an event loop that runs', of: why(), says: /^ {2}event loop running$/m },
  {
    name: 'an event loop of which nothing is heard',
    of: suspect,
    says: /^ {2}event loop was running at its last heartbeat$/m,
  },
  {
    name: 'a lane that broke',
    of: suspect,
    says: /^ {2}connection its direct connection to this coordinator was closed$/m,
  },
  { name: 'the rhythm', of: why(), says: /^ {2}rhythm {5}a heartbeat every 1\.00 s ± 0\.02 s$/m },
  {
    name: 'a penalty',
    of: why({ damping: { penalty: 1, suppressAt: 1.5, reuseBelow: 0.75, untilUnixMs: null } }),
    says: /penalty 1\.00 for recent failures; damped above 1\.50, back in service below 0\.75/,
  },
];
test.each(sentences)('$name is told', ({ of, says }) => expect(text(of)).toMatch(says));

test('of many looks of one observer the last is shown, with how often in a row', () => {
  const seen = (by: string, result: 'silent' | 'accepted', ageMs: number) => ({ by, result, ageMs, mainLagMs: 0 });
  const probes = [
    seen('a', 'accepted', 100),
    seen('b', 'silent', 200),
    seen('a', 'accepted', 900),
    seen('a', 'silent', 1700),
    seen('a', 'accepted', 2500),
  ];
  expect(text(why({ status: 'SUSPECT', now: evidence({ class: 'stalled', probes }) }))).toMatch(
    /^ {2}probes {5}a {2}accepted {2}0\.1 s ago, 2 times in a row\n {13}b {2}silent {4}0\.2 s ago$/m,
  );
});

test('a rhythm that is not known yet is not told', () =>
  expect(text(why({ now: evidence({ gapMeanMs: 0 }) }))).not.toContain('rhythm'));

test('of one that is out neither rhythm nor deadlines are told', () => {
  for (const seen of ['late', 'unreachable'] as const) {
    const lines = text(why({ status: 'DOWN', now: evidence({ class: seen, silenceMs: 3000 }) }));
    expect(lines).toMatch(/^ {2}seen now {3}last heard from 3\.0 s ago$/m);
    expect(lines).not.toMatch(/deadlines|rhythm|event loop|overdue/);
  }
});

test('phi is drawn over silence, with a pointer at where the member is', () => {
  const lines = shown(suspect);
  const bars = lines.find((line) => line.startsWith('  phi')) ?? '';
  expect(bars).toBe('  phi        ▁▃▆█  silence of 0 to 3.0 s gives phi 0 to 12.0');
  expect(lines[lines.indexOf(bars) + 1]).toBe(`${' '.repeat(13)}   ↑ now 12.0`);
});

test('two processes under one node id are named with both addresses, and when that was', () => {
  const process = { incarnation: 1, httpUrl: null, probeUrl: null };
  const detail = 'two processes use this node id, at http://a:1 and http://b:1: give each its own node.id';
  const doubled = { older: process, newer: process, seenUnixMs: NOW - 60_000, isLive: true, detail };
  expect(text(why({ doubled }))).toContain(
    '  node id    two processes use this node id, at http://a:1 and http://b:1: give each its own node.id',
  );
  expect(text(why({ doubled: { ...doubled, isLive: false } }))).toContain(
    '  node id    until 60 s ago two processes use this node id, at http://a:1',
  );
  expect(text(why())).not.toContain('node id');
});
