/** Notifiers on virtual time, with receivers that fail in every way. */
import type { Logger, MemberRecord, Problem } from '@muster/contracts';
import { type Reply, review, Routing, type Sender, StepState, textOf } from '@muster/problems';
import { TestTimers } from '@muster/testing';
import type { Receiver } from '../receivers/receiver.js';
import { Notifier } from './notifier.js';
import { LocalProblemStore } from './problem-store.js';
import { ProblemTracker } from './problem-tracker.js';

const logger = { info() {}, warn() {}, error() {} } as unknown as Logger;
const BILLING = { nodeId: 'billing-1', service: 'billing', status: 'HEALTHY', tags: { team: 'pay' } };
const members = [BILLING as unknown as MemberRecord];
const answered = (status: number, more = {}): Reply => ({ status, retryAfterMs: null, word: '', ...more });
const REFUSED: Reply = { status: null, why: 'it refuses connections' };
const LOST: Reply = { status: null, why: 'no answer', mayHaveArrived: true };
const PAY = { route: { teams: ['pay'], minSeverity: 'warning' as const } };

/** A receiver that answers `reply` after `takesMs`. */
class Fake implements Receiver {
  reply: Reply = answered(200);
  takesMs = 0;
  /** Each change that it has taken, after the recipient if it has any. */
  readonly got: string[] = [];
  text = '';
  timers = new TestTimers();

  constructor(
    readonly name: string,
    more: Partial<Receiver> = {},
  ) {
    Object.assign(this, more);
  }

  readonly send: Receiver['send'] = async ({ notifications, recipients = [''] }, sender) => {
    const { reply } = this;
    if (this.takesMs > 0) await new Promise<void>((resolve) => this.timers.wakeAfter(this.takesMs, resolve));
    if (reply.status !== 200) return reply;
    for (const one of recipients.filter((id) => !reply.deferred?.includes(id)))
      this.got.push(...notifications.map(({ change }) => `${one} ${change}`.trim()));
    this.text = textOf(notifications, sender);
    return reply;
  };
}

function leader(...receivers: Fake[]) {
  const [clock, store] = [new TestTimers(), new LocalProblemStore()];
  const tracker = new ProblemTracker({ store, logger, stepState: new StepState() });
  const found = new Map<string, Problem>();
  const formatTime = (unixMs: number): string => new Date(unixMs).toISOString();
  const sender = (omittedCount: number): Sender => ({
    cluster: 'muster',
    pageUrl: null,
    hasReasons: true,
    omittedCount,
    nowUnixMs: clock.nowUnixMs(),
    formatTime,
  });
  const routing = (): Routing =>
    new Routing(
      notifiers.map(({ routed }) => routed),
      store.state,
      { members, groups: [], nowUnixMs: clock.nowUnixMs() },
    );
  const start = (receiver: Fake): Notifier =>
    new Notifier({
      receiver: Object.assign(receiver, { timers: clock }),
      settings: { waitMs: 0, repeatMs: 0 },
      select: (problem) => routing().select(receiver.name, problem),
      sender,
      clock,
      logger,
      count() {},
      onError: (error) => errors.push(error),
    });
  const errors: unknown[] = [];
  let notifiers = receivers.map(start);
  const run = async (seconds: number, stepSeconds = 1): Promise<void> => {
    for (let past = 0; past < seconds; past += stepSeconds) {
      const findings = { found: [...found.values()], unknown: new Set<string>(), covering: new Map() };
      const names = notifiers.flatMap(({ logNames }) => logNames);
      await store.write(
        review(store.state, findings, [], { nowUnixMs: clock.nowUnixMs(), closeAfterMs: 0, receivers: names }).edits,
      );
      for (const notifier of notifiers) notifier.tick([tracker]);
      await clock.advance(1000 * stepSeconds);
    }
    expect(errors).toEqual([]);
  };
  const open = (more: Partial<Problem> = {}): void => {
    const { key = 'service/billing' } = more;
    const texts = { title: 'billing is down', reason: '', advice: '' };
    found.set(key, {
      key,
      service: 'billing',
      kind: 'down',
      severity: 'warning',
      ...texts,
      nodeIds: [],
      memberCount: 1,
      openedAtUnixMs: clock.nowUnixMs(),
      ...more,
    });
  };
  return {
    store,
    run,
    open,
    end: () => found.clear(),
    elect: () => void (notifiers = receivers.map(start)),
    first: () => notifiers[0]!,
  };
}

test.each<[string, Reply, number, number]>([
  ['answers 410', answered(410), 0, 2],
  ['answers 404', answered(404), 0, 12],
  ['answers 500', answered(500), 0, 17],
  ['asks for an hour', answered(429, { retryAfterMs: 3_600_000 }), 0, 2],
  ['refuses connections', REFUSED, 0, 17],
  ['is silent', LOST, 15_000, 34],
])(
  'the default stands in for a team whose receiver %s, says why, and gets the closing',
  async (_, reply, takesMs, seconds) => {
    const [fallback, team] = [new Fake('slack'), Object.assign(new Fake('pay/slack', PAY), { reply, takesMs })];
    const { open, end, run } = leader(fallback, team);
    open();
    await run(seconds);
    expect(fallback.text).toMatch(/billing is down\nSent here because pay\/slack cannot be reached: \w/);
    await run(60);
    end();
    await run(5);
    expect(fallback.got).toEqual(['opened', 'closed']);
  },
);

test('the default hears nothing of brief failures, however far apart, nor while the team has another receiver', async () => {
  const [fallback, chat, mail] = [new Fake('slack'), new Fake('pay/slack', PAY), new Fake('pay/email', PAY)];
  const { open, end, run } = leader(fallback, chat, mail);
  chat.reply = answered(410);
  for (let round = 0; round < 5; round++) {
    mail.reply = REFUSED;
    open();
    await run(3);
    end();
    await run(60, 10);
  }
  mail.reply = answered(200);
  open();
  await run(60);
  expect([fallback.got, mail.got]).toEqual([[], ['opened']]);
});

test('the default gets a problem that worsens after the team has become unreachable; the team gets it when it is back', async () => {
  const [fallback, team] = [new Fake('slack'), new Fake('pay/slack', PAY)];
  const { open, run } = leader(fallback, team);
  open();
  await run(2);
  team.reply = REFUSED;
  open({ severity: 'critical' });
  await run(20);
  team.reply = answered(200);
  await run(40);
  expect([fallback.got, team.got]).toEqual([['opened'], ['opened', 'worsened']]);
});

test('a default that has the problem already is told once that a team has not got it', async () => {
  const [fallback, team] = [new Fake('slack'), Object.assign(new Fake('pay/slack', PAY), { reply: REFUSED })];
  const { open, run } = leader(fallback, team);
  open({ key: 'host/a' });
  await run(90);
  expect(fallback.got).toEqual(['opened', 'worsened']);
  expect(fallback.text).toContain('pay/slack cannot be reached');
});

test.each<[string, Reply[], string[]]>([
  ['a lost answer', [LOST], ['closed']],
  ['a lost answer and then refusals', [LOST, REFUSED], ['closed']],
  ['refusals only', [REFUSED, answered(503)], []],
])(
  'after %s and a change of leader, a closing is sent only if the opening may have arrived',
  async (_, replies, got) => {
    const pager = new Fake('pagerduty');
    const { store, open, end, run, elect } = leader(pager);
    open();
    for (const reply of replies) {
      pager.reply = reply;
      await run(5);
    }
    end();
    await run(5);
    elect();
    pager.reply = answered(200);
    await run(5);
    expect([pager.got, store.state.told]).toEqual([got, []]);
  },
);

test('a leader that dies while it waits for the answer leaves the closing to the next', async () => {
  const pager = Object.assign(new Fake('pagerduty'), { takesMs: 3_600_000 });
  const { open, end, run, elect } = leader(pager);
  open();
  await run(1);
  end();
  await run(5);
  elect();
  pager.takesMs = 0;
  await run(2);
  expect(pager.got).toEqual(['closed']);
});

test('a receiver that never answers keeps a limited number of closed problems', async () => {
  const { store, open, end, run } = leader(Object.assign(new Fake('slack'), { reply: LOST }));
  for (let round = 0; round < 3; round++) {
    for (let at = 0; at < 100; at++) open({ key: `service/s${round}-${at}` });
    await run(60, 60);
    end();
    await run(180, 60);
  }
  expect([store.state.closed.length, store.state.told.length]).toEqual([200, 200]);
});

describe('a recipient that is refused for the moment', () => {
  const DEFERRED = answered(200, { deferred: ['b'], partialFault: 'it refused 1 of 2 recipients' });
  const mailOf = (): Fake => Object.assign(new Fake('email', { recipients: ['a', 'b'] }), { reply: DEFERRED });

  test('is tried again, also by the next leader and for the closing, and the other gets nothing twice', async () => {
    const mail = mailOf();
    const { store, open, end, run, elect, first } = leader(mail);
    open();
    await run(10);
    expect([first().status.fault, first().waitingCount]).toEqual(['it refused 1 of 2 recipients', 1]);
    for (const change of [end, () => undefined]) {
      elect();
      mail.reply = answered(200);
      await run(3);
      mail.reply = DEFERRED;
      change();
      await run(10);
    }
    expect(mail.got).toEqual(['a opened', 'b opened', 'a closed', 'b closed']);
    expect([first().status.fault, store.state.told]).toEqual(['', []]);
  });

  test('delays no other, and gets no closing without the opening', async () => {
    const mail = mailOf();
    const { store, open, end, run } = leader(mail);
    open();
    await run(70);
    end();
    await run(3);
    expect(mail.got).toEqual(['a opened', 'a closed']);
    mail.reply = answered(200);
    await run(60);
    expect([mail.got.length, store.state.told]).toEqual([2, []]);
  });
});

test('a test mail to a server that greets late is not given up, and its result becomes the status', async () => {
  const mail = Object.assign(new Fake('email', { answerMsMax: 60_000 }), { takesMs: 6000 });
  const { run, first } = leader(mail);
  const testing = first().sendTest(5000);
  await run(7);
  expect((await testing).fault).toMatch(/^no answer yet after 5 s/);
  expect([mail.text, first().status.fault]).toEqual([expect.stringContaining('test message'), '']);
});
