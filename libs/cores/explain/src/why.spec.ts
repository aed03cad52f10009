import { type Evidence, type FaultDetail, MEMBER_STATUSES, type Reason, type Why } from '@muster/contracts';
import { faultFields, reasonFields } from '@muster/wording';
import { doubtSentence, type Reader, titleOf, verdictSentence, whatToDo, whatWouldChange } from './why.js';

const NOW = 1_795_218_053_000;
const reader: Reader = {
  nowUnixMs: NOW,
  clock: (unixMs) => `T+${(unixMs - NOW) / 1000}`,
  formatAction: (action, nodeId) => `muster ${action} ${nodeId}`,
};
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
  phiTrace: [],
  ...more,
});
const why = (more: Partial<Why> = {}): Why => ({
  nodeId: 'a-1',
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
  canary: null,
  damping: { penalty: 0, suppressAt: 1.5, reuseBelow: 0.75, untilUnixMs: null },
  brake: '',
  lastVerdict: null,
  ...more,
});
const seen = (status: Why['status'], now: Partial<Evidence>, more: Partial<Why> = {}): Why =>
  why({
    status,
    ...reasonFields({ kind: 'silent', seenBy: [], hasHungUp: false, silenceMs: 2500, phi: 8 }),
    now: evidence(now),
    ...more,
  });
const NO_NEW = ' It gets no new requests while others can take them.';
const withheld = (cause: string, detail: string): Partial<Why> => ({
  withheld: `${cause}: ${detail}`,
  withheldFacts: { cause, detail },
});

const gone: Reason = { kind: 'crashed', seenBy: [], hasHungUp: false, silenceMs: 0 };

const verdicts: ReadonlyArray<readonly [string, Why, string]> = [
  ['healthy', why(), 'Its heartbeats arrive on time.'],
  [
    'healthy and drained',
    why({
      marks: ['draining'],
      marked: [
        {
          mark: 'draining',
          ...reasonFields({ kind: 'operator', action: 'drain', by: 'ada', comment: '' }),
          atUnixMs: NOW,
        },
      ],
    }),
    'Its heartbeats arrive on time. It was drained by ada. It finishes its work and gets no new requests while others can take them.',
  ],
  [
    'degraded',
    why({ status: 'DEGRADED', ...reasonFields({ kind: 'score', score: 55, symptom: { kind: 'cpu', reading: 0.97 } }) }),
    'Its CPU is 97% busy. It gets fewer requests.',
  ],
  [
    'degraded and cordoned',
    why({ status: 'DEGRADED', ...reasonFields({ kind: 'score', score: 55 }), marks: ['cordoned'] }),
    'Its health score is 55 of 100. An operator cordoned it. It gets no requests while others can take them, also after a restart.',
  ],
  [
    'joining',
    why({
      status: 'JOINING',
      ...reasonFields({ kind: 'first-heartbeat' }),
      admission: { beats: 3, notBeforeUnixMs: NOW + 20_000 },
    }),
    'It is new. It gets its full share of requests in 20 s if its heartbeats stay steady.',
  ],
  ['stalled', seen('SUSPECT', { class: 'stalled' }), `Its process exists but is not responding.${NO_NEW}`],
  [
    'blocked',
    seen('SUSPECT', { class: 'stalled', mainLagMs: 6200 }),
    `Its process exists but is not responding: its event loop has been blocked for 6.2 s.${NO_NEW}`,
  ],
  [
    'unreachable',
    seen('SUSPECT', { class: 'unreachable', silenceMs: 3000 }),
    `It has sent no heartbeat for 3.0 s, and no probe reached it.${NO_NEW}`,
  ],
  [
    'lossy',
    seen('SUSPECT', { class: 'unreachable' }, { ...reasonFields({ kind: 'lossy', probes: 0, answered: 0 }) }),
    `It responds, but most of its heartbeats are being lost.${NO_NEW}`,
  ],
  [
    'late',
    seen('SUSPECT', { class: 'late', silenceMs: 3000 }),
    `It has sent no heartbeat for 3.0 s, and is being probed.${NO_NEW}`,
  ],
  ['suspected, and back', seen('SUSPECT', {}), `It was suspected, and is responding again.${NO_NEW}`],
  [
    'suspected, and not watched',
    why({ status: 'SUSPECT', now: null }),
    `It is suspected. This coordinator is not monitoring it.${NO_NEW}`,
  ],
  [
    'ended',
    why({ status: 'DOWN', ...reasonFields(gone) }),
    'Its process has ended: its host is up and refuses connections. No exit reason has reached Muster, which is typical of a kill by a signal such as SIGKILL.',
  ],
  [
    'ended, and damped',
    why({ status: 'DOWN', ...reasonFields(gone), marks: ['damped'] }),
    'Its process has ended: its host is up and refuses connections. No exit reason has reached Muster, which is typical of a kill by a signal such as SIGKILL. It is flapping: it failed several times in a short while. Until it has been steady for some time, it gets requests only if no other member can take them.',
  ],
  [
    'evicted after an older verdict',
    why({
      status: 'DOWN',
      ...reasonFields({ kind: 'operator', action: 'evict', by: 'ada', comment: 'sick' }),
      lastVerdict: {
        status: 'DOWN',
        reason: 'old',
        index: 1,
        atUnixMs: NOW,
        observers: [],
        evidence: evidence({ class: 'hung' }),
      },
    }),
    'Evicted by ada: sick.',
  ],
  ['left', why({ status: 'LEFT', ...reasonFields({ kind: 'left' }) }), 'It shut down cleanly.'],
];
test.each(verdicts)('%s', (_, of, sentence) => expect(verdictSentence(of, NOW)).toBe(sentence));

const damping = { penalty: 1.8, suppressAt: 1.5, reuseBelow: 0.75, untilUnixMs: NOW + 75_000 };
const changes: ReadonlyArray<readonly [string, Why, readonly string[]]> = [
  [
    'healthy without a lane',
    why({ now: evidence({ lane: 'none' }) }),
    ['It becomes SUSPECT after 2.5 s without a heartbeat, and DOWN when probes show that its process has ended.'],
  ],
  ['healthy', why(), ['It becomes SUSPECT after 2.5 s without a heartbeat, and DOWN at once if its process ends.']],
  [
    'joining until a time',
    why({ status: 'JOINING', admission: { beats: 3, notBeforeUnixMs: NOW + 20_000 } }),
    ['It becomes HEALTHY at T+20, in 20 s, if its heartbeats stay steady.'],
  ],
  [
    'joining for some beats',
    why({ status: 'JOINING', admission: { beats: 3, notBeforeUnixMs: NOW } }),
    ['It becomes HEALTHY after 3 heartbeats in a row.'],
  ],
  [
    'unreachable, with a verdict that waits',
    seen('SUSPECT', { class: 'unreachable', silenceMs: 3000 }, withheld('unconfirmed', 'a probe is under way')),
    [
      'One heartbeat or one answered probe clears the suspicion.',
      'It becomes DOWN when other members cannot reach it either, in 9 s at the latest.',
      'No decision yet: a probe is under way.',
    ],
  ],
  [
    'stalled, with a cause that is new to us',
    seen('SUSPECT', { class: 'stalled' }, { withheld: 'new: patience' }),
    [
      'One heartbeat or one answered probe clears the suspicion.',
      'It becomes DOWN if it stays unresponsive for too long.',
      'No decision yet: new: patience.',
    ],
  ],
  [
    'evicted',
    why({ status: 'DOWN', ...reasonFields({ kind: 'operator', action: 'evict', by: 'ada', comment: '' }) }),
    ['It joins again only after a restart.'],
  ],
  ['ended', why({ status: 'DOWN', ...reasonFields(gone) }), ['It joins again as soon as it is started.']],
  [
    'silent and damped',
    seen('DOWN', {}, { marks: ['damped'], damping }),
    [
      'It joins again as soon as it is restarted; the same process comes back once it is no longer damped.',
      'It is back in service at about T+75 if its heartbeats are steady and no failure follows.',
    ],
  ],
  [
    'gone, and replaced',
    why({ status: 'LEFT', forgetting: { atUnixMs: NOW + 240_000, others: { needed: 3, healthy: 3 } } }),
    [
      'It joins again when it is started.',
      'It disappears from the list at T+240, in 4 min: it was replaced, as its service has 3 HEALTHY members and had 3 before.',
    ],
  ],
  [
    'gone, and missed',
    why({ status: 'LEFT', forgetting: { atUnixMs: NOW + 240_000, others: { needed: 3, healthy: 2 } } }),
    [
      'It joins again when it is started.',
      'It disappears from the list at T+240, in 4 min, or sooner when its service has 3 HEALTHY members again (now 2).',
    ],
  ],
  ['leaving', why({ status: 'LEAVING' }), ['It is LEFT when it has finished its work.']],
];
test.each(changes)('%s: what would change it', (_, of, lines) => expect(whatWouldChange(of, reader)).toEqual(lines));

const twins = { incarnation: 1, httpUrl: null, probeUrl: null };
const forget = 'To remove it from the list now: `muster forget a-1`';
const todo: ReadonlyArray<readonly [string, Why, readonly string[]]> = [
  ['healthy', why(), []],
  ['drained', why({ marks: ['draining'] }), ['To send it requests again: `muster uncordon a-1`']],
  [
    'ended',
    why({ status: 'DOWN', ...reasonFields(gone) }),
    [
      "Restart it if that does not happen automatically. Check why it exited, in the pod's events, the container's exit code or the system journal.",
      forget,
    ],
  ],
  [
    'drained, then evicted',
    why({
      status: 'DOWN',
      ...reasonFields({ kind: 'operator', action: 'evict', by: 'ada', comment: '' }),
      marks: ['draining'],
    }),
    ['Restart it when it should join again.', forget],
  ],
  ['silent', seen('SUSPECT', { class: 'unreachable' }), ['Check that its host is up, and reachable over the network.']],
  [
    'silent with many others',
    seen('SUSPECT', { class: 'unreachable' }, { brake: '4 of 6 are silent' }),
    ['Many members stopped sending heartbeats together: check what they share, such as a network, a host or power.'],
  ],
  [
    'stalled',
    seen('SUSPECT', { class: 'stalled' }),
    [
      'Check what is blocking it: a long computation, a synchronous call, or a paused process or host. Restart it if it does not recover.',
    ],
  ],
  [
    'a failing check',
    why({
      status: 'DEGRADED',
      ...reasonFields({ kind: 'score', score: 55, symptom: { kind: 'check', name: 'database', detail: '' } }),
    }),
    ['Check the dependency that the failing health check tests.'],
  ],
  [
    'not reached by a gateway',
    why({
      status: 'DEGRADED',
      ...reasonFields({
        kind: 'failing',
        fault: { kind: 'unreached', by: ['gateway-1'], url: 'http://a', why: 'refused' },
      }),
      now: evidence({ unreachedBy: [{ by: 'gateway-1', why: 'refused' }] }),
    }),
    ['Nothing is listening at its address: start its server, or correct its httpUrl.'],
  ],
  [
    'two under one name',
    why({ doubled: { older: twins, newer: twins, seenUnixMs: NOW, isLive: true, detail: '' } }),
    ['Two processes use this node id: give each its own node.id.'],
  ],
  [
    'damped',
    why({ marks: ['damped'] }),
    ["Check why it exited, in the pod's events, the container's exit code or the system journal."],
  ],
];
test.each(todo)('%s: what to do', (_, of, lines) => expect(whatToDo(of, reader)).toEqual(lines));

test('every state has a title, a verdict and what would change it', () => {
  expect(MEMBER_STATUSES.map((status) => titleOf(why({ status })))).toEqual([
    'a-1 is joining',
    'a-1 is healthy',
    'a-1 is degraded',
    'a-1 is suspected',
    'a-1 is down',
    'a-1 is leaving',
    'a-1 has left',
  ]);
  for (const status of MEMBER_STATUSES) {
    expect(verdictSentence(why({ status }), NOW)).toMatch(/^[A-Z0-9].*\.$/);
    expect(whatWouldChange(why({ status }), reader)).not.toEqual([]);
  }
  expect(doubtSentence(why({ doubt: 'its loop ran late' }))).toBe(
    "This coordinator's view may be incomplete: its loop ran late.",
  );
});

describe('a member with the mark failing', () => {
  const failing = (fault: FaultDetail, isOut: boolean, more: Partial<Why> = {}): Why =>
    why({
      status: 'DEGRADED',
      ...reasonFields({ kind: 'score', score: 42 }),
      failing: { cause: fault.kind, ...faultFields(fault), isOut, isTotal: true, sinceUnixMs: NOW },
      ...more,
    });
  const ERRORS: FaultDetail = {
    kind: 'errors',
    share: 0.31,
    count: 2400,
    status: 500,
    windowMs: 30_000,
    peers: { members: 3, share: 0 },
  };

  test.each<[Why, string]>([
    [
      failing({ kind: 'check', name: 'db', detail: 'refused' }, true),
      'It fails the check db: refused. It gets no requests while others can take them.',
    ],
    [failing({ kind: 'check', name: 'db', detail: '' }, true, { httpUrl: null }), 'It fails the check db.'],
    [
      failing(ERRORS, false),
      'When it began to fail, it returned 500 for 31% of 2,400 requests within 30 s; the other three 0%. It gets fewer requests.',
    ],
    [
      failing({ kind: 'stuck', detail: 'no progress for 61 s' }, false),
      'It is running, but its consumer is stuck: no progress for 61 s.',
    ],
  ])('is told its cause, its way back and a remedy (%#)', (of, sentence) => {
    expect(verdictSentence(of, NOW)).toBe(sentence);
    expect(whatWouldChange(of, reader)[0]).toMatch(/^It (recovers|is back in service) /);
    expect(whatToDo(of, reader)).toHaveLength(1);
  });
});

test('without a leader, the first words say so, and then what is seen', () => {
  const of = seen('HEALTHY', { class: 'crashed' }, withheld('leaderless', 'it has no contact with a majority'));
  expect(verdictSentence(of, NOW)).toBe(
    'Its state cannot change, because the coordinators have no leader. Its process has ended: its host is up and refuses connections.',
  );
  expect(whatToDo(of, reader)).toEqual(['Start the missing coordinators.']);
});

test('a damped member is promised the later of its two waits', () => {
  const damping = { penalty: 3, suppressAt: 1.5, reuseBelow: 0.75, untilUnixMs: NOW + 141_000 };
  const admission = { beats: 3, notBeforeUnixMs: NOW + 241_000 };
  const lines = whatWouldChange(why({ status: 'JOINING', marks: ['damped'], damping, admission }), reader);
  expect(lines.join(' ').match(/T\+\d+/g)).toEqual(['T+241', 'T+241']);
});

test.each(MEMBER_STATUSES)('what would change a checked member that is %s names no heartbeat', (status) => {
  const checks = [{ name: 'http', url: 'http://web/', everyMs: 5000, result: null, detail: '', ageMs: 0 }];
  const words = JSON.stringify(whatWouldChange(why({ status, checks }), reader));
  expect(words).toMatch(/check|registered/);
  expect(words).not.toMatch(/beat/);
});
