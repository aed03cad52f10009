import { membershipRules, type MemberCommand } from '@muster/membership';
import type { SharedStore, StoredValue } from '@muster/shared-store';
import { AgreedMembers } from './agreed-members.js';

/** A store of one value, for gateways that take turns. */
function storeInMemory(): SharedStore {
  let held: StoredValue | undefined;
  const store: Pick<SharedStore, 'get' | 'put' | 'versionOf'> = {
    get: () => Promise.resolve(held),
    versionOf: () => Promise.resolve(held?.version),
    put: (_, value) => {
      held = { value, version: `${Number(held?.version ?? 0) + 1}`, ageMs: 0, ttlMs: null };
      return Promise.resolve(held.version);
    },
  };
  return store as SharedStore;
}

const about = (service: string, atUnixMs: number) =>
  ({
    nodeId: `${service}-1`,
    incarnation: 1,
    seq: 1,
    term: 1,
    atUnixMs,
    reason: { kind: 'text', text: 'seen' } as const,
  }) as const;

function join(service: string, atUnixMs: number, tags: Record<string, string> = {}): MemberCommand {
  const place = { zone: 'east', httpUrl: 'http://10.0.0.7:3000', probeUrl: null };
  const profile = { service, tags, resources: { cores: 1, memoryBytes: 1 }, ...place };
  return { ...about(service, atUnixMs), kind: 'join', profile };
}

test('gateways agree that the address of a dead member is taken, and keep their state version', async () => {
  const store = storeInMemory();
  const gateway = () => new AgreedMembers(store, membershipRules({ stabilisationMs: 0 }), () => {});
  const [first, second] = [gateway(), gateway()];
  await first.propose(() => [join('billing', 1000)]);
  await first.propose(() => [{ ...about('billing', 2000), kind: 'down', silenceMs: 0, failure: 'crashed' }]);
  await second.propose(() => [join('admin', 3000)]);
  await first.refresh();
  expect(first.membership.member('billing-1')?.record.addressTakenBy).toBe('admin-1');
  expect(first.membership.stateVersion).toBe(2);
});

test('a gateway that starts after all members were forgotten knows the environment of their service', async () => {
  const store = storeInMemory();
  const gateway = () => new AgreedMembers(store, membershipRules({ stabilisationMs: 0 }), () => {});
  const first = gateway();
  await first.propose(() => [join('shop', 1000, { 'muster-environment': 'blue' })]);
  await first.propose(() => (['evict', 'forget'] as const).map((kind) => ({ ...about('shop', 2000), kind })));
  const second = gateway();
  await second.propose(() => [join('shop', 3000, { 'muster-environment': 'green' })]);
  expect(second.membership.member('shop-1')?.record.excluded).toMatchObject({ environment: 'blue' });
  await second.propose(() => [{ ...about('shop', 4000), kind: 'adopt' }]);
  await first.refresh();
  expect(first.membership.member('shop-1')?.record).not.toHaveProperty('excluded');
});

test('gateways follow a rollout that renames the environment', async () => {
  const store = storeInMemory();
  const gateway = () => new AgreedMembers(store, membershipRules({ stabilisationMs: 0 }), () => {});
  const [first, second] = [gateway(), gateway()];
  await first.propose(() => [join('shop', 1000, { 'muster-environment': 'prod' })]);
  await second.propose(() => [{ ...join('shop', 2000, { 'muster-environment': 'prod-eu' }), nodeId: 'shop-2' }]);
  expect(second.membership.member('shop-2')?.record.excluded).toMatchObject({ environment: 'production' });
  await first.propose(() => [{ ...about('shop', 3000), kind: 'left' }]);
  expect(first.membership.member('shop-2')?.record).not.toHaveProperty('excluded');
});
