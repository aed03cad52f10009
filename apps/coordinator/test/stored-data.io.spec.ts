/**
 * What earlier releases stored, this one opens whole and goes on from: the Raft store of a coordinator as a kill left
 * it, and a saved state. Both hold every kind of entry, command, mark and brake that there was.
 */
import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ClusterEvent, decodeClusterEvent, EVENTS_TOPIC } from '@muster/contracts';
import { formatReason } from '@muster/explain';
import type { LeasesSnapshot } from '@muster/leases';
import { type Change, Membership, membershipRules } from '@muster/membership';
import type { Directory } from '@muster/raft-group';
import { GroupMachine, openEntry, RaftStore } from '@muster/raft-node';
import { decodeState, RaftLog } from '@muster/replicated-log';
import { STORED_SETS, eventually, expectedOf, storedFile, unpackStored } from '@muster/testing';
import { readReason } from '@muster/upgrade';
import { AgreedState } from '../src/agreement/agreed-state.js';
import { endAll, start } from '../testing/coordinator-app.js';
import { quiet } from '../testing/lone-cluster.js';
import { MemoryBus } from '../testing/memory-bus.js';

interface Expected {
  readonly identity: object;
  readonly hard: object;
  readonly snapshot: object;
  readonly entries: readonly { readonly refused?: readonly unknown[] }[];
  readonly directory: Directory;
  readonly unixMs: number;
  readonly state: object;
  readonly changes: readonly Change[];
  /** Both from format 4 on. */
  readonly problems?: object;
  readonly leases?: LeasesSnapshot;
}

/** The sets of formats 4 to 7 hold the coordinator's stores alone. */
describe.each([...STORED_SETS, 4, 5, 6, 7])('the set %s', (set) => {
  const expected = expectedOf<Expected>(set, 'raft');
  /** Different from the agreed rules: reading stored data must not depend on local settings. */
  const rules = membershipRules({ stabilisationMs: 1 });

  let folder = '';
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'muster-stored-'));
    unpackStored(set, 'coordinator', folder);
  });
  afterEach(async () => {
    await endAll();
    rmSync(folder, { recursive: true, force: true });
  });

  function contentOf(data: Uint8Array): object {
    const entry = openEntry(data);
    if (entry.kind === 'application') return { kind: entry.kind, command: decodeState(entry.data) };
    if (entry.kind === 'directory') return entry;
    const { bytes, ...head } = entry.part;
    return { kind: entry.kind, part: { ...head, sha256: createHash('sha256').update(bytes).digest('hex') } };
  }

  function refusalsIn(outcome: unknown): unknown[] {
    const { outcomes } = outcome as { readonly outcomes?: readonly object[] };
    return (outcomes ?? [outcome as object]).map((single) => {
      const { rejection, refused } = single as { readonly rejection?: unknown; readonly refused?: unknown };
      return rejection ?? refused ?? null;
    });
  }

  /** From state version 7 on, a stored sentence is read back as the present sentence of the same facts. */
  const worded = (value: object): object =>
    JSON.parse(JSON.stringify(value), (name, text: unknown) =>
      set === 7 && name === 'reason' && typeof text === 'string' ? formatReason(readReason(text)) : text,
    ) as object;

  /** What is agreed, as those read it who go on from there. */
  function stateOf(membership: Membership): object {
    const members = [...membership.all()];
    const byNode = (view: (nodeId: string) => unknown): object =>
      Object.fromEntries(members.map(({ record: { nodeId } }) => [nodeId, view(nodeId)]));
    const { index, term, rules: agreed, publishedIndex, outboxLength, outboxDropped, forgottenIndex } = membership;
    return {
      index,
      term,
      rules: agreed,
      publishedIndex,
      outboxLength,
      outboxDropped,
      forgottenIndex,
      members,
      brakes: membership.brakes(),
      damping: byNode((nodeId) => membership.damping(nodeId, expected.unixMs)),
      braked: byNode((nodeId) => membership.braked(nodeId, expected.unixMs)),
    };
  }

  test('each entry of the store and each value of the state is as it was written', () => {
    const store = RaftStore.open(join(folder, 'coordinator', 'coordinator-1', 'raft.sqlite'));
    const { hard, snapshot, entries } = store.restore();
    expect(store.identity).toMatchObject(expected.identity);
    store.close();
    expect({ hard, snapshot }).toMatchObject({ hard: expected.hard, snapshot: expected.snapshot });
    const agreed = new AgreedState(rules, quiet);
    const machine = new GroupMachine(new RaftLog(agreed, { logger: quiet }).machine, () => undefined);
    machine.restore(snapshot?.data ?? new Uint8Array(0), snapshot?.index ?? 0);
    const read = entries.map((entry) => {
      if (entry.kind !== 'command') return entry;
      const refused = refusalsIn(machine.apply(entry.data, entry.index, entry.term));
      return { kind: entry.kind, index: entry.index, term: entry.term, holds: contentOf(entry.data), refused };
    });
    expect(read).toMatchObject(expected.entries);
    expect(machine.directory).toMatchObject(expected.directory);
    expect(stateOf(agreed.membership)).toMatchObject(worded(expected.state));
    expect(agreed.membership.changesAfter(0, Number.MAX_SAFE_INTEGER)).toMatchObject(worded(expected.changes));
    const { problems, leases } = agreed.snapshot();
    expect({ problems, leases }).toMatchObject({ problems: expected.problems, leases: expected.leases });
  });

  test('a coordinator that starts on the store tells what was not told yet, takes orders, and has them after a restart', async () => {
    const env = { MUSTER_NODE_ID: 'coordinator-1', MUSTER_NODE_DATA_DIR: join(folder, 'coordinator') };
    const bus = new MemoryBus();
    const first = await start(bus, env);
    const { publishedIndex } = expected.state as { readonly publishedIndex: number };
    const unreported = expected.changes.filter(({ index, kind }) => index > publishedIndex && kind !== 'removed');
    const reported = (): ClusterEvent[] =>
      bus.records(EVENTS_TOPIC.name).flatMap(({ value }) => {
        const event = decodeClusterEvent(value ?? new Uint8Array(0));
        return event.kind === 'ok' ? [event.value] : [];
      });
    const events = await eventually('the outbox is told', reported, ({ length }) => length >= unreported.length);
    expect(events.slice(0, unreported.length).map(({ id }) => id)).toEqual(
      unreported.map(({ term, index, ordinal }) => `muster/${term}/${index}${ordinal === 0 ? '' : `/${ordinal}`}`),
    );
    const order = await eventually(
      'it takes an order',
      () => first.postTo('/cluster/members/b-healthy/cordon', {}),
      ({ code }) => code === 200,
    );
    expect(order.body).toMatchObject({ changed: true, member: { nodeId: 'b-healthy', marks: ['cordoned'] } });
    await first.close();
    const second = await start(bus, env);
    const status = await eventually('it is back', second.status, ({ membership }) => 'b-healthy' in membership);
    expect(status.membership['b-healthy']).toMatchObject({ marks: ['cordoned'], tags: { build: '8' } });
  });

  if (expected.leases !== undefined)
    test('a holder goes on with its lease, and the next grant has a greater token', async () => {
      const env = { MUSTER_NODE_ID: 'coordinator-1', MUSTER_NODE_DATA_DIR: join(folder, 'coordinator') };
      const coordinator = await start(new MemoryBus(), env);
      const acquire = { kind: 'acquire', owner: 'another', requestId: 'another', ttlMs: 1000 };
      // The first lease is in the snapshot of the store, the others are in its log.
      const steps = [
        { kind: 'renew', name: 'd-held 🚀', owner: 'owner of held', ttlMs: 1000 },
        { ...acquire, name: 'c-held 🚀' },
        { ...acquire, name: 'c-released 🚀' },
      ];
      const { body } = await eventually(
        'it takes steps',
        () => coordinator.postTo('/cluster/leases/steps', { service: 'orders', nodeId: 'd-holder', steps }),
        ({ code }) => code === 200,
      );
      const { results } = body as { readonly results: readonly { readonly token?: number }[] };
      expect(results).toMatchObject([{ kind: 'renewed' }, { kind: 'held', nodeId: 'c-holder' }, { kind: 'granted' }]);
      expect(results[2]?.token).toBeGreaterThan(expected.leases?.lastToken ?? Infinity);
    });

  test('a saved state reads as it was saved, and takes the place of what is agreed', async () => {
    const saved = JSON.parse(readFileSync(storedFile(set, 'saved-state.json'), 'utf8')) as {
      readonly state: ConstructorParameters<typeof Membership>[1];
    };
    const before = expectedOf<{ readonly members: readonly { readonly record: { readonly nodeId: string } }[] }>(
      set,
      'savedState',
    );
    expect(stateOf(new Membership(rules, saved.state))).toMatchObject(before);
    const secret = 'a secret of sixteen characters or more';
    const coordinator = await start(new MemoryBus(), { MUSTER_CLUSTER_SECRET: secret });
    const answer = await eventually(
      'it is restored',
      () =>
        coordinator.json('/raft/restore', {
          method: 'POST',
          headers: { 'content-type': 'application/json', authorization: `Bearer ${secret}` },
          body: JSON.stringify({ confirm: 'muster', snapshot: saved }),
        }),
      ({ code }) => code !== 503,
    );
    expect(answer).toMatchObject({ code: 200, body: { members: before.members.length } });
    const { membership } = await coordinator.status();
    expect(Object.keys(membership)).toEqual(expect.arrayContaining(before.members.map(({ record }) => record.nodeId)));
  });
});
