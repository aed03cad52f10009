import type { ProbeResult } from '@muster/contracts';
import { observation as anyObservation } from '../testing/fixtures.js';
import { type Evidence, judge } from './judge.js';
import type { Observation } from './observation.js';
import { Investigation } from './investigation.js';

const NOW = 100_000;
const rules = { failureTimeoutMs: 15_000, hungTimeoutMs: 60_000 };
const late = { stage: 'late', isBeatLate: true, silenceMs: 1400 } as const;
const overdue = { stage: 'overdue', isBeatLate: true, silenceMs: 3100, phi: 8.2 } as const;
const silent = { stage: 'silent', isBeatLate: true, silenceMs: 12_000, phi: 300 } as const;

interface Case extends Partial<Omit<Evidence, 'observation'>> {
  readonly name: string;
  readonly observation: Partial<Observation>;
  /** `who result` for each probe that came back, oldest first. */
  readonly probes?: readonly string[];
  readonly isLaneClosed?: boolean;
  /** Class, with `!` when it is given up and not only suspected. */
  readonly expected: string;
}

/** Of a member with an agent, which has a probe port. */
const observation = (more: Partial<Observation> = {}): Observation =>
  anyObservation({ profile: { ...anyObservation().profile, probeUrl: 'http://127.0.0.1:9464' }, ...more });

const suspected = { suspectedAtMs: NOW - 1000 };
const twiceSilent = ['self silent', 'self silent'];

const cases: readonly Case[] = [
  { name: 'beats arrive', observation: {}, expected: 'well' },
  { name: 'a late beat alone', observation: late, expected: 'well' },
  {
    name: 'a suspect without a probe port is silent to us twice and to another, as with a full listen queue',
    observation: { ...overdue, profile: anyObservation().profile },
    ...suspected,
    probes: [...twiceSilent, 'b silent'],
    expected: 'silent',
  },
  {
    name: 'a suspect that never answered a probe is silent to us twice and to another, as behind NAT',
    observation: overdue,
    ...suspected,
    isProbeable: false,
    probes: [...twiceSilent, 'b silent'],
    expected: 'silent',
  },
  // crashed
  {
    name: 'its lane was closed and two are refused',
    observation: {},
    isLaneClosed: true,
    probes: ['self refused', 'b refused'],
    expected: 'crashed',
  },
  {
    name: 'its lane was closed and one is refused once',
    observation: late,
    isLaneClosed: true,
    probes: ['self refused'],
    expected: 'well',
  },
  {
    name: 'its lane was closed, one is refused twice, and its beat is not due yet',
    observation: {},
    isLaneClosed: true,
    probes: ['self refused', 'self refused'],
    expected: 'well',
  },
  {
    name: 'its lane was closed, one is refused twice, and its beat is late',
    observation: late,
    isLaneClosed: true,
    probes: ['self refused', 'self refused'],
    wouldReceive: false,
    expected: 'crashed',
  },
  {
    name: 'a late one refuses one twice',
    observation: late,
    probes: ['self refused', 'self refused'],
    expected: 'crashed',
  },
  {
    name: 'a late one refuses one twice where we do not hear',
    observation: late,
    probes: ['self refused', 'self refused'],
    wouldReceive: false,
    expected: 'well',
  },
  {
    name: 'a late one refuses, then is silent, then refuses',
    observation: late,
    probes: ['self refused', 'self silent', 'self refused'],
    expected: 'well',
  },
  { name: 'a late one refuses two', observation: late, probes: ['self refused', 'b refused'], expected: 'crashed' },
  {
    name: 'a late one refuses us and a member that is suspected itself',
    observation: late,
    probes: ['self refused', 'b refused'],
    isTrusted: () => false,
    expected: 'well',
  },
  {
    name: 'beats arrive although probes are refused',
    observation: {},
    probes: ['self refused', 'self refused', 'b refused'],
    expected: 'well',
  },
  {
    name: 'ports that never answered refuse',
    observation: late,
    isProbeable: false,
    probes: ['self refused', 'self refused', 'b refused'],
    expected: 'well',
  },
  {
    name: 'ports that never answered refuse past the deadline',
    observation: overdue,
    isProbeable: false,
    probes: ['self refused', 'self refused'],
    expected: 'crashed',
  },
  // stalled
  { name: 'a late one accepts and does not answer', observation: late, probes: ['self accepted'], expected: 'stalled' },
  {
    name: 'a late one that did not beat in our life accepts and does not answer',
    observation: late,
    wasSeen: false,
    probes: ['self accepted', 'self accepted', 'b accepted'],
    expected: 'well',
  },
  {
    name: 'one that did not beat in our life accepts past the deadline',
    observation: overdue,
    wasSeen: false,
    probes: ['self accepted'],
    expected: 'stalled',
  },
  {
    name: 'a late one accepts where we do not hear',
    observation: late,
    probes: ['self accepted'],
    wouldReceive: false,
    expected: 'unsure blind',
  },
  {
    name: 'one that accepts is silent past the long limit',
    observation: { ...silent, silenceMs: 14_900 },
    ...suspected,
    probes: ['self accepted'],
    expected: 'stalled',
  },
  {
    name: 'one that accepts is silent past failure.timeoutMs',
    observation: { ...silent, silenceMs: 15_000 },
    ...suspected,
    probes: ['self accepted'],
    expected: 'stalled!',
  },
  {
    name: 'the same, of which a brake let go a moment ago',
    observation: { ...silent, silenceMs: 15_000 },
    stallMs: 14_999,
    ...suspected,
    probes: ['self accepted'],
    expected: 'stalled',
  },
  {
    name: 'a node is silent past failure.timeoutMs, and only one probe of four connects',
    observation: { ...silent, silenceMs: 15_000 },
    ...suspected,
    probes: [...twiceSilent, 'b silent', 'self accepted'],
    expected: 'silent!',
  },
  {
    name: 'one that accepts where others are not answered',
    observation: overdue,
    ...suspected,
    probes: [...twiceSilent, 'b silent', 'c accepted'],
    expected: 'stalled',
  },
  { name: 'it says that its main loop stands still', observation: {}, mainLoopStallMs: 900, expected: 'stalled' },
  {
    name: 'it says so where we do not hear much',
    observation: {},
    mainLoopStallMs: 900,
    wouldReceive: false,
    expected: 'stalled',
  },
  { name: 'its main loop stands still for a minute', observation: {}, mainLoopStallMs: 60_000, expected: 'stalled!' },
  {
    name: 'its main loop stood still before it fell silent',
    observation: overdue,
    ...suspected,
    mainLoopStallMs: 5000,
    probes: [...twiceSilent, 'b silent'],
    expected: 'silent!',
  },
  // unreachable
  { name: 'it is overdue', observation: overdue, expected: 'silent' },
  { name: 'it is overdue where we do not hear', observation: overdue, wouldReceive: false, expected: 'unsure blind' },
  {
    name: 'a suspect is silent to us twice and to another',
    observation: overdue,
    ...suspected,
    probes: [...twiceSilent, 'b silent'],
    expected: 'silent!',
  },
  {
    name: 'the suspicion is younger than the confirming time',
    observation: overdue,
    suspectedAtMs: NOW - 749,
    probes: [...twiceSilent, 'b silent'],
    expected: 'silent',
  },
  {
    name: 'a suspect is silent to us once and to another',
    observation: overdue,
    ...suspected,
    probes: ['self silent', 'b silent'],
    expected: 'silent',
  },
  {
    name: 'a suspect is silent to us, and nobody else looked',
    observation: overdue,
    ...suspected,
    probes: twiceSilent,
    expected: 'silent',
  },
  {
    name: 'a suspect is silent to us, and to one who is suspected itself',
    observation: overdue,
    ...suspected,
    probes: [...twiceSilent, 'b silent'],
    isTrusted: () => false,
    expected: 'silent',
  },
  {
    name: 'a suspect is silent to us and refuses others as often as not',
    observation: overdue,
    ...suspected,
    probes: [...twiceSilent, 'b silent', 'c refused'],
    expected: 'silent',
  },
  {
    name: 'a suspect is silent to us and to one, and accepted by another that is late itself',
    observation: overdue,
    ...suspected,
    probes: [...twiceSilent, 'b silent', 'c accepted'],
    isTrusted: (by) => by === 'b',
    expected: 'stalled',
  },
  {
    name: 'a suspect is silent to us and to one, while most who looked are late themselves',
    observation: overdue,
    ...suspected,
    probes: [...twiceSilent, 'b silent', 'c silent', 'd silent'],
    isTrusted: (by) => by === 'b',
    expected: 'silent',
  },
  {
    name: 'a suspect is silent to us twice and to two, and one who was asked did not answer',
    observation: overdue,
    ...suspected,
    probes: [...twiceSilent, 'b silent', 'c silent'],
    countUnanswered: () => 1,
    expected: 'silent!',
  },
  {
    name: 'a suspect is silent to us twice and to one, and as many who were asked did not answer',
    observation: overdue,
    ...suspected,
    probes: [...twiceSilent, 'b silent'],
    countUnanswered: () => 1,
    expected: 'silent',
  },
  {
    name: 'a suspect is silent for long, and most who were asked did not answer',
    observation: silent,
    ...suspected,
    probes: [...twiceSilent, 'b silent'],
    countUnanswered: () => 3,
    expected: 'silent!',
  },
  {
    name: 'a suspect is silent to us twice and to another, and answers may still come',
    observation: overdue,
    ...suspected,
    probes: [...twiceSilent, 'b silent'],
    awaitedUntilMs: NOW + 1,
    expected: 'silent',
  },
  {
    name: 'a suspect is silent for long, and answers may still come',
    observation: silent,
    ...suspected,
    probes: twiceSilent,
    awaitedUntilMs: NOW + 500,
    expected: 'silent',
  },
  {
    name: 'a suspect is silent until failure.timeoutMs, and answers may still come after it',
    observation: { ...silent, silenceMs: 14_500 },
    ...suspected,
    probes: twiceSilent,
    awaitedUntilMs: NOW + 500,
    expected: 'silent!',
  },
  {
    name: 'a suspect is silent to us twice and to another, and answers did not come in time',
    observation: overdue,
    ...suspected,
    probes: [...twiceSilent, 'b silent'],
    awaitedUntilMs: NOW,
    expected: 'silent!',
  },
  {
    name: 'a suspect is silent for long, and to us',
    observation: silent,
    ...suspected,
    probes: ['self silent'],
    expected: 'silent!',
  },
  {
    name: 'a suspect is silent for long, and our own probes are not back',
    observation: silent,
    ...suspected,
    probes: ['b silent', 'c silent'],
    expected: 'silent',
  },
  {
    name: 'a suspect that has no address is silent for long',
    observation: { ...silent, profile: { ...observation().profile, httpUrl: null, probeUrl: null } },
    ...suspected,
    expected: 'silent!',
  },
  {
    name: 'one is silent for long before it was suspected',
    observation: silent,
    probes: twiceSilent,
    expected: 'silent',
  },
];

test.each(cases)('$name: $expected', ({ observation: seen, probes = [], isLaneClosed = false, expected, ...more }) => {
  const investigation = new Investigation(5, NOW - 5000);
  if (isLaneClosed) investigation.laneClosedAtMs = NOW - 100;
  for (const [at, probe] of probes.entries()) {
    const [by = '', result] = probe.split(' ');
    investigation.addReport({ by, result: result as ProbeResult, atMs: NOW - 500 + at, mainLagMs: 0 });
  }
  const evidence: Evidence = {
    ownId: 'self',
    observation: observation(seen),
    investigation: investigation,
    wouldReceive: true,
    doubt: 'we do not hear',
    mainLoopStallMs: 0,
    stallMs: observation(seen).silenceMs,
    wasSeen: true,
    hasHungUp: false,
    isProbeable: true,
    suspectedAtMs: Infinity,
    confirmMs: 750,
    awaitedUntilMs: -Infinity,
    countUnanswered: () => 0,
    isSilentAlone: () => false,
    noContactMs: 0,
    isTrusted: () => true,
    ...more,
  };
  const finding = judge(evidence, rules, NOW);
  const isGivenUp = (finding.kind === 'stalled' || finding.kind === 'silent') && finding.withheld === null;
  expect(`${finding.kind}${finding.kind === 'unsure' ? ` ${finding.withheld.cause}` : ''}${isGivenUp ? '!' : ''}`).toBe(
    expected,
  );
});

test('what others saw long ago is no opinion about now', () => {
  const investigation = new Investigation(5, 0);
  for (const by of ['self', 'self', 'b'])
    investigation.addReport({ by, result: 'silent', atMs: NOW - 5001, mainLagMs: 0 });
  const evidence: Evidence = {
    ownId: 'self',
    observation: observation(overdue),
    investigation: investigation,
    wouldReceive: true,
    doubt: '',
    mainLoopStallMs: 0,
    stallMs: 0,
    wasSeen: true,
    hasHungUp: false,
    isProbeable: true,
    ...suspected,
    confirmMs: 750,
    awaitedUntilMs: -Infinity,
    countUnanswered: () => 0,
    isSilentAlone: () => false,
    noContactMs: 0,
    isTrusted: () => true,
  };
  expect(judge(evidence, rules, NOW)).toMatchObject({
    withheld: { detail: 'no other member has probed it, so it has to be silent for longer' },
  });
});

test('a verdict says in words what it rests on', () => {
  const investigation = new Investigation(5, 0);
  investigation.laneClosedAtMs = NOW - 50;
  for (const by of ['self', 'b']) investigation.addReport({ by, result: 'refused', atMs: NOW, mainLagMs: 0 });
  const evidence: Evidence = {
    ownId: 'self',
    observation: observation({ silenceMs: 300 }),
    investigation: investigation,
    wouldReceive: true,
    doubt: '',
    mainLoopStallMs: 0,
    stallMs: 0,
    wasSeen: true,
    hasHungUp: false,
    isProbeable: true,
    suspectedAtMs: Infinity,
    confirmMs: 750,
    awaitedUntilMs: -Infinity,
    countUnanswered: () => 0,
    isSilentAlone: () => false,
    noContactMs: 0,
    isTrusted: () => true,
  };
  expect(judge(evidence, rules, NOW)).toEqual({
    kind: 'crashed',
    observers: ['self', 'b'],
    reason: { kind: 'crashed', seenBy: ['self', 'b'], hasHungUp: true, silenceMs: 300, phi: 0 },
  });
});
