/** Processes on several machines announce addresses, and a leader finds out who answers there. */
import { type Answerer, encodeMember, type MemberRecord } from '@muster/contracts';
import fc from 'fast-check';
import { command, profile, rules, T0 } from '../testing/fixtures.js';
import { ADDRESS_PROOF_FROM, type Claimant } from './address-proof.js';
import { AddressProofs } from './address-proofs.js';
import { addressOf } from './address-rule.js';
import type { Command, MemberCommand } from './command.js';
import { Membership } from './membership.js';
import { changesOf } from './outcome.js';
import type { MembershipSnapshot } from './snapshot.js';

const HEAD = { term: 1, atUnixMs: T0 };
const HOST = '172.17.0.2';
const URL = `http://${HOST}:3000`;

/** The tags by which each kind of member says what it can prove. */
const AGENTS = {
  preload: { 'muster-proof': 'http+port', 'muster-program': 'main.js' },
  'preload of 2.0': { 'muster-program': 'main.js' },
  'preload that listens elsewhere': { 'muster-proof': 'http', 'muster-program': 'main.js' },
  'wrapper with a host': {},
  'in code': { 'muster-proof': 'http' },
  wrapper: { 'muster-proof': 'port' },
  none: {},
} as const;

interface Process {
  readonly nodeId: string;
  readonly agent?: keyof typeof AGENTS;
  readonly environment?: string;
  readonly url?: string;
  /** The leader reaches the machine of this process at the host of its URL. */
  readonly isHere?: boolean;
  /** The URL at which it answers the leader, if it is here. Default: its own. */
  readonly listensAt?: string | null;
}

class Fleet {
  membership = new Membership(rules);
  proofs = this.newLeader();
  /** Members that were ever listed without an exclusion. */
  readonly included = new Set<string>();
  /** The processes whose application has seen a question. */
  readonly disturbed: string[] = [];
  /** A server without an agent, or a proxy, answers at these URLs. */
  readonly anonymous = new Set<string>();
  askedCount = 0;
  private readonly processes = new Map<string, Process>();
  private nowMs = 0;

  constructor() {
    this.membership.raise(ADDRESS_PROOF_FROM);
  }

  start(...processes: readonly Process[]): this {
    for (const process of processes) {
      this.processes.set(process.nodeId, process);
      const join = joinOf(process, this.membership.index + 1);
      const proof = this.proofs.beforeJoin(join, () => undefined);
      this.apply(proof.stamped(join));
      for (const verdict of proof.verdicts(HEAD)) this.apply(verdict);
    }
    return this;
  }

  /** Starts a process that no leader has asked about, or that does not join at all. */
  startUnseen(process: Process, joins: boolean): this {
    this.processes.set(process.nodeId, process);
    if (joins) this.apply(joinOf(process, 1));
    return this;
  }

  stop(nodeId: string, kind: 'down' | 'left'): this {
    this.processes.delete(nodeId);
    this.apply(command(kind, { nodeId, incarnation: this.record(nodeId)?.incarnation ?? 0, failure: 'crashed' }));
    return this;
  }

  run(seconds: number): this {
    for (let second = 0; second < seconds; second++) {
      this.nowMs += 1000;
      for (const verdict of this.proofs.due(HEAD)) this.apply(verdict);
    }
    return this;
  }

  elect(): this {
    const saved = JSON.parse(JSON.stringify(this.membership.snapshot())) as MembershipSnapshot;
    this.membership = new Membership(rules, saved);
    this.proofs = this.newLeader();
    return this;
  }

  record(nodeId: string): MemberRecord | undefined {
    return this.membership.member(nodeId)?.record;
  }

  get excluded(): string[] {
    const records = [...this.membership.all()].map(({ record }) => record);
    return records.flatMap(({ nodeId, excluded }) => (excluded?.cause === 'address' ? [nodeId] : []));
  }

  private apply(applied: Command): void {
    const outcome = this.membership.apply({ index: this.membership.index + 1, term: 1, command: applied });
    for (const change of changesOf(outcome))
      if ('member' in change && change.member.excluded === undefined) this.included.add(change.member.nodeId);
  }

  private newLeader(): AddressProofs {
    return new AddressProofs({
      agreed: () => this.membership,
      nowMs: () => this.nowMs,
      probe: ({ nodeId }: Claimant, answer) => answer(this.processes.get(nodeId)?.isHere === true),
      ask: (httpUrl, answer) => answer(this.namedAt(httpUrl)),
    });
  }

  private namedAt(httpUrl: string): Answerer[] | null {
    this.askedCount += 1;
    if (this.anonymous.has(httpUrl)) return [];
    const listens = ({ isHere, url = URL, listensAt = url }: Process): boolean =>
      isHere === true && listensAt === httpUrl;
    const process = [...this.processes.values()].findLast(listens);
    if (process === undefined) return null;
    const { nodeId, agent = 'preload', environment } = process;
    if (agent === 'preload' || agent === 'in code') return [{ nodeId, service: serviceOf(nodeId), environment }];
    this.disturbed.push(nodeId);
    return [];
  }
}

const serviceOf = (nodeId: string): string => nodeId.replace(/-\d+$/, '');

function joinOf({ nodeId, agent = 'preload', environment, url = URL }: Process, incarnation: number): MemberCommand {
  const isHttp = url.startsWith('http');
  const tags = {
    ...AGENTS[agent],
    ...(environment !== undefined && { 'muster-environment': environment }),
    ...(!isHttp && { 'rpc-url': url }),
  };
  const probeUrl = agent === 'none' ? null : `tcp://${addressOf(url)?.replace(/\d+$/, '7070')}`;
  const own = { ...profile, service: serviceOf(nodeId), tags, httpUrl: isHttp ? url : null, probeUrl };
  return { ...command('join', { nodeId, incarnation, atUnixMs: T0 + incarnation }), kind: 'join', profile: own };
}

const shop: Process = { nodeId: 'shop-1' };
const admin: Process = { nodeId: 'admin-1', isHere: true };

describe('containers on two hosts announce one address', () => {
  const PROVERS = ['preload', 'preload of 2.0', 'in code', 'wrapper'] as const;
  const PAIRS = PROVERS.flatMap((far) => PROVERS.map((near) => [far, near] as const));

  test.each(PAIRS)('the far one (%s) is excluded from its first entry if the near one (%s) is there', (far, near) => {
    const fleet = new Fleet().start({ ...admin, agent: near }, { ...shop, agent: far }).run(60);
    expect([...fleet.included]).toEqual(['admin-1']);
    expect(fleet.disturbed).toEqual([]);
  });

  test.each(PAIRS)('the far one (%s) is excluded as the near one (%s) joins', (far, near) => {
    const fleet = new Fleet().start({ ...shop, agent: far }).run(60);
    expect(fleet.excluded).toEqual([]);
    expect(fleet.start({ ...admin, agent: near }).excluded).toEqual(['shop-1']);
  });

  test('the exclusion names who answers', () => {
    expect(new Fleet().start(admin, shop).record('shop-1')?.excluded).toEqual({
      cause: 'address',
      detail: 'admin-1 of the service admin has answered at its address 172.17.0.2:3000',
      address: '172.17.0.2:3000',
      answeredBy: { nodeId: 'admin-1', service: 'admin' },
    });
  });

  test('also for messages by TCP, where nothing is sent to the port', () => {
    const url = `tcp://${HOST}:3001`;
    const fleet = new Fleet().start({ ...shop, url }, { ...admin, url }).run(60);
    expect([fleet.excluded, fleet.askedCount]).toEqual([['shop-1'], 0]);
  });

  test.each([
    ['production', 'staging'],
    [undefined, 'staging'],
    ['blue', 'green'],
  ])('also within one service, if %s announces the address of %s', (own, other) => {
    const fleet = new Fleet().start({ ...shop, environment: own }, { ...admin, nodeId: 'shop-2', environment: other });
    expect(fleet.record('shop-1')?.excluded?.detail).toContain(`shop-2 of the environment ${other}`);
  });

  test('a restart of the near one, or a new leader, lets no request through', () => {
    const fleet = new Fleet().start(admin, shop).stop('admin-1', 'left').run(60).elect().run(60).start(admin);
    expect([...fleet.included]).toEqual(['admin-1']);
  });

  test('a leader that finds both listed, as after an upgrade, asks by itself', () => {
    expect(new Fleet().startUnseen(shop, true).startUnseen(admin, true).run(2).excluded).toEqual(['shop-1']);
  });

  test('the exclusion ends when the member announces another address', () => {
    const moved = { ...shop, url: 'http://10.0.0.2:8001', isHere: true };
    expect(new Fleet().start(admin, shop, moved).run(60).excluded).toEqual([]);
  });

  test('the exclusion ends when the address leads to the service', () => {
    const fleet = new Fleet().start(admin, shop).stop('admin-1', 'left');
    expect(fleet.startUnseen({ nodeId: 'shop-2', isHere: true }, false).run(3).excluded).toEqual([]);
  });
});

test('a silent address is asked again at once when a process joins, whatever that announces', () => {
  const fleet = new Fleet().start(shop).run(600);
  expect(fleet.askedCount).toBeLessThan(30);
  expect(fleet.start({ ...admin, url: 'http://10.0.0.1:8002', listensAt: URL }).run(2).excluded).toEqual(['shop-1']);
});

test.each([
  ['preload that listens elsewhere', URL],
  ['preload that listens elsewhere', `tcp://${HOST}:3001`],
  ['wrapper with a host', URL],
  ['in code', URL],
] as const)('on one machine, a member (%s) is excluded if another listens at its %s', (agent, url) => {
  const both = [
    { ...admin, url },
    { ...shop, agent, url, isHere: true, listensAt: null },
  ];
  for (const order of [both, both.toReversed()]) expect(new Fleet().start(...order).excluded).toEqual(['shop-1']);
});

test('a process of another cluster is found too', () => {
  expect(new Fleet().startUnseen(admin, false).start(shop).excluded).toEqual(['shop-1']);
});

test('a dead member loses an address that another environment of its service takes', () => {
  const fleet = new Fleet().start({ ...shop, environment: 'prod', isHere: true }).stop('shop-1', 'down');
  expect(fleet.start({ nodeId: 'shop-2', environment: 'staging', isHere: true }).excluded).toEqual(['shop-1']);
});

describe('nobody is excluded', () => {
  const behind = { agent: 'in code', listensAt: null } as const;

  test.each<[string, Process[]]>([
    ['if nothing answers', [shop, { ...admin, isHere: false }]],
    ['for a sibling', [shop, { nodeId: 'shop-2', isHere: true }]],
    [
      'for a sibling that names no environment',
      [
        { ...shop, environment: 'prod' },
        { nodeId: 'shop-2', isHere: true },
      ],
    ],
    ['for a sibling that begins to name one', [shop, { nodeId: 'shop-2', environment: 'Prod', isHere: true }]],
    [
      'while workers that share a port are renamed',
      [
        { ...shop, environment: 'prod', isHere: true },
        { nodeId: 'shop-2', environment: 'prod-eu', isHere: true },
      ],
    ],
    ['if a member without an agent is a second name of the process', [admin, { ...shop, agent: 'none' }]],
    ['behind an ingress with an agent that routes by path', [admin, { ...shop, ...behind, url: `${URL}/shop` }]],
  ])('%s', (_, processes) => {
    for (const order of [processes, processes.toReversed()])
      expect(new Fleet().start(...order).run(60).excluded).toEqual([]);
  });

  test('behind a shared ingress, which is asked once for each member', () => {
    const fleet = new Fleet();
    fleet.anonymous.add(URL);
    fleet.start({ ...shop, ...behind }, { ...admin, ...behind }).run(600);
    expect([fleet.excluded, fleet.askedCount]).toEqual([[], 2]);
  });

  test('for a predecessor at the address', () => {
    const fleet = new Fleet().start(admin).run(5).stop('admin-1', 'down');
    expect(fleet.start({ ...shop, isHere: true }).run(60).excluded).toEqual([]);
  });
});

test('a member that answers is asked once, and one whose agent would not answer never', () => {
  const old = { ...shop, agent: 'preload of 2.0', url: 'http://10.0.0.3', isHere: true } as const;
  expect(new Fleet().start(admin, old).run(600).askedCount).toBe(1);
});

test('the longest names fit into a record', () => {
  const url = `http://${'h'.repeat(490)}`;
  const [near, far] = ['a', 'b'].map((letter) => ({ url, environment: letter.repeat(256) }));
  const fleet = new Fleet().start(
    { ...far, nodeId: 'shop-1' },
    { ...near, nodeId: `shop-${'2'.repeat(120)}`, isHere: true },
  );
  const record = fleet.record('shop-1');
  expect(record?.excluded?.cause).toBe('address');
  expect(() => record && encodeMember(record)).not.toThrow();
});

test('in any order of joins and elections, exactly those are excluded whose address leads to another service', () => {
  const process = fc.record({
    service: fc.constantFrom('shop', 'admin', 'billing'),
    agent: fc.constantFrom('preload', 'in code'),
    url: fc.constantFrom(URL, `http://${HOST}:3001`, 'http://172.17.0.3:3000'),
    isHere: fc.boolean(),
    isElection: fc.boolean(),
  });
  fc.assert(
    fc.property(fc.array(process, { maxLength: 8 }), (drawn) => {
      const [fleet, serving] = [new Fleet(), new Map<string, string>()];
      const started: Process[] = [];
      for (const [at, { service, isElection, ...rest }] of drawn.entries()) {
        const isHere = rest.isHere && !serving.has(rest.url);
        if (isHere) serving.set(rest.url, service);
        started.push({ ...rest, nodeId: `${service}-${at}`, isHere });
        (isElection ? fleet.elect() : fleet).start(...started.slice(-1));
        const astray = started.filter(
          ({ nodeId, url = URL }) => (serving.get(url) ?? serviceOf(nodeId)) !== serviceOf(nodeId),
        );
        expect(fleet.excluded).toEqual(astray.map(({ nodeId }) => nodeId));
        expect(fleet.run(2).excluded).toEqual(astray.map(({ nodeId }) => nodeId));
      }
    }),
  );
});
