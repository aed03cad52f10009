import type { Beat, Reason } from '@muster/contracts';
import { Membership, membershipRules } from '@muster/membership';
import { Judge } from './judge.js';
import { Observations } from './observation.js';

function newMembership(rules: ReturnType<typeof membershipRules>): Membership {
  const membership = new Membership(rules);
  membership.raise(2);
  return membership;
}

const LIMITS = { suspectAfterMs: 15_000, downAfterMs: 30_000 };
const RULES = membershipRules({ stabilisationMs: 30_000 });

const beatOf = (nodeId: string, seq: number, facts: Partial<Beat> = {}): Beat => ({
  v: 1,
  nodeId,
  incarnation: 1,
  seq,
  sentMonoMs: 0,
  sentUnixMs: 0,
  intervalMs: 1000,
  state: 'running',
  service: 'consumer',
  zone: 'default',
  tags: {},
  resources: { cores: 1, memoryBytes: 1024 },
  httpUrl: null,
  probeUrl: null,
  mainLagMs: 0,
  vitals: { cpuProcess: 0, cpuHost: 0, memory: 0, eventLoopDelayMs: 0, errorRate: 0, checks: [] },
  ...facts,
});

/** One gateway with its own clock. */
class Gateway {
  readonly membership = newMembership(RULES);
  readonly observations = new Observations(LIMITS, 0);
  readonly judge = new Judge({
    membership: () => this.membership,
    observations: this.observations,
    brakeFraction: 0.3,
    brakeHoldMs: 60_000,
  });
  private readonly seqs = new Map<string, number>();

  beat(nodeIds: readonly string[], nowMs: number, facts: Partial<Beat> = {}): void {
    for (const nodeId of nodeIds) {
      const seq = (this.seqs.get(nodeId) ?? 0) + 1;
      this.seqs.set(nodeId, seq);
      this.observations.beat(beatOf(nodeId, seq, facts), nowMs, nowMs);
    }
  }

  /** Beats once a second, and judges each time. */
  beats(nodeIds: readonly string[], fromMs: number, toMs: number, facts: Partial<Beat> = {}): string {
    for (let nowMs = fromMs; nowMs <= toMs; nowMs += 1000) {
      this.beat(nodeIds, nowMs, facts);
      this.poll(nowMs);
    }
    return this.poll(toMs);
  }

  /** Judges, and returns the members' states. */
  poll(nowMs: number): string {
    const commands = this.judge.commands({ ms: nowMs, unixMs: nowMs });
    if (commands.length > 0) {
      const { index } = this.membership;
      this.membership.apply({
        index: index + 1,
        term: 1,
        command: { kind: 'many', term: 1, atUnixMs: nowMs, commands },
      });
      this.judge.changed();
      for (const change of this.membership.changesAfter(index, 1000))
        if (change.kind === 'transition' && ['JOINING', 'HEALTHY', 'DEGRADED'].includes(change.member.status))
          this.observations.agreed(change.member.nodeId, change.member.incarnation, nowMs);
    }
    return [...this.membership.all()].map(({ record }) => [record.status, ...record.marks].join('+')).join(' ');
  }

  reasonOf(nodeId: string): Reason | undefined {
    return this.membership.member(nodeId)?.record.reasonFacts;
  }

  /** All are HEALTHY at 4000. */
  static with(...nodeIds: readonly string[]): Gateway {
    const gateway = new Gateway();
    gateway.beats(nodeIds, 1000, 4000);
    return gateway;
  }
}

test('a member is HEALTHY after a few beats, SUSPECT after half of the time-out, and DOWN after all of it', () => {
  const gateway = Gateway.with('a');
  expect([gateway.poll(4000), gateway.reasonOf('a')]).toEqual(['HEALTHY', { kind: 'steady', beats: 3 }]);
  expect(gateway.poll(18_999)).toBe('HEALTHY');
  expect(gateway.poll(19_000)).toBe('SUSPECT');
  expect(gateway.poll(33_999)).toBe('SUSPECT');
  expect(gateway.poll(34_000)).toBe('DOWN');
  expect(gateway.reasonOf('a')).toMatchObject({ kind: 'silent', silenceMs: 30_000 });
});

test('one that comes back after a failure is watched for the stabilisation period, as by coordinators', () => {
  const gateway = Gateway.with('a');
  gateway.poll(19_000);
  gateway.poll(34_000);
  expect(gateway.beats(['a'], 35_000, 64_000)).toBe('JOINING');
  expect(gateway.beats(['a'], 65_000, 67_000)).toBe('HEALTHY');
  expect(gateway.reasonOf('a')).toEqual({ kind: 'stable', forMs: 30_000 });
});

test('one that flaps is damped: it beats, and gets no traffic until its failures weigh less', () => {
  const gateway = Gateway.with('a');
  let nowMs = 4000;
  for (let failure = 0; failure < 2; failure++) {
    gateway.poll((nowMs += 15_000));
    gateway.beats(['a'], (nowMs += 1000), (nowMs += 2000));
  }
  expect(gateway.poll(nowMs)).toBe('SUSPECT+damped');
  expect(gateway.beats(['a'], nowMs + 1000, (nowMs += 30_000))).toBe('SUSPECT+damped');
  expect(gateway.beats(['a'], nowMs + 1000, nowMs + 120_000)).toBe('HEALTHY');
});

test('a brake protects members that fall silent together, and lets go when most of them are back', () => {
  const gateway = Gateway.with('a', 'b', 'c', 'd');
  gateway.beats(['c', 'd'], 5000, 40_000);
  expect(gateway.poll(40_000)).toBe('SUSPECT SUSPECT HEALTHY HEALTHY');
  expect(gateway.membership.brakes()).toMatchObject([
    { reasonFacts: { kind: 'mass-silence', silent: 2, members: 4, zone: null } },
  ]);
  expect(gateway.beats(['a', 'b', 'c', 'd'], 41_000, 44_000)).toBe('HEALTHY HEALTHY HEALTHY HEALTHY');
  expect(gateway.membership.brakes()).toEqual([]);
});

test('those that stay silent under a brake are removed after it, one after the other', () => {
  const gateway = Gateway.with('a', 'b', 'c', 'd');
  expect(gateway.beats(['c', 'd'], 5000, 78_000)).toBe('SUSPECT SUSPECT HEALTHY HEALTHY');
  expect(
    gateway
      .beats(['c', 'd'], 79_000, 81_000)
      .split(' ')
      .filter((status) => status === 'DOWN'),
  ).toHaveLength(1);
  expect(gateway.beats(['c', 'd'], 82_000, 95_000)).toBe('DOWN DOWN HEALTHY HEALTHY');
});

test('what another gateway heard keeps a member alive, and what this one could not hear is nobody’s silence', () => {
  const gateway = Gateway.with('a');
  gateway.observations.setReported([{ nodeId: 'a', incarnation: 1, seq: 30, silentMs: 2000, healthScore: 90 }], 32_000);
  expect(gateway.poll(34_000)).toBe('HEALTHY');
  gateway.observations.doubt(60_000);
  expect(gateway.poll(74_000)).toBe('HEALTHY');
  expect(gateway.poll(75_000)).toBe('SUSPECT');
});

test('a member leaves by its own word, and one that went silent on its way out has left', () => {
  const gateway = Gateway.with('a', 'b');
  gateway.beat(['a', 'b'], 5000, { state: 'leaving' });
  expect(gateway.poll(5000)).toBe('LEAVING LEAVING');
  gateway.beat(['a'], 5100, { state: 'left' });
  expect(gateway.poll(5100)).toBe('LEFT LEAVING');
  expect(gateway.poll(20_000)).toBe('LEFT LEFT');
  expect(gateway.reasonOf('b')).toEqual({ kind: 'shut-down', silenceMs: 15_000 });
});

test('a failed check makes a member DEGRADED, and it is HEALTHY again once it is well', () => {
  const gateway = Gateway.with('a');
  const { vitals } = beatOf('a', 1);
  const failed = { vitals: { ...vitals, checks: [{ name: 'database', ok: false }] } };
  expect(gateway.beats(['a'], 5000, 15_000, failed)).toBe('DEGRADED');
  expect(gateway.reasonOf('a')).toMatchObject({ kind: 'score', symptom: { kind: 'check', name: 'database' } });
  expect(gateway.beats(['a'], 16_000, 26_000)).toBe('HEALTHY');
});

test('a process that is proven gone is DOWN at once, in the words of coordinators', () => {
  const gateway = Gateway.with('a');
  const member = gateway.membership.member('a');
  expect(member && gateway.judge.ended(member, 'gateway-1', { ms: 4500, unixMs: 4500 })).toMatchObject({
    kind: 'down',
    failure: 'crashed',
    reason: { kind: 'crashed', seenBy: ['gateway-1'], hasHungUp: true, silenceMs: 500 },
  });
});
