import { type Beat, isOfOwnService, OWN_SERVICES, tagsSchema } from '@muster/contracts';
import fc from 'fast-check';
import { asAnnounced, findOwnService, isOwnMember, nameMembers, nameSender } from './own-services.js';

const SHARED = ['gateway', 'producer', 'consumer'];

const sender = fc
  .record({
    service: fc.constantFrom(...SHARED, 'web'),
    origin: fc.constantFrom('team', 'muster'),
    tagCount: fc.constantFrom(0, 1, 31),
  })
  .map(({ service, origin, tagCount }) => {
    const own = Object.fromEntries(Array.from({ length: tagCount }, (_, at) => [`tag-${at}`, 'x']));
    const tags = origin === 'muster' ? { ...own, 'muster-owner': 'muster' } : own;
    const beat = { service, tags } as Beat;
    return { beat, own, isOurs: origin !== 'team' && service !== 'web' };
  });

/** Lists the senders as a coordinator does, one heartbeat after the other. */
function list(beats: readonly Beat[], roundCount: number): Beat[] {
  const listed: Beat[] = [];
  const membership = { all: () => listed.map((record) => ({ record })) };
  for (let round = 0; round < roundCount; round++)
    for (const [at, beat] of beats.entries()) listed[at] = nameSender(beat, membership);
  return listed;
}

test("no listed service has members of both Muster and a team, and the team's keeps its name", () => {
  fc.assert(
    fc.property(fc.array(sender, { maxLength: 8 }), (senders) => {
      const beats = senders.map(({ beat }) => beat);
      const listed = list(beats, 2);
      expect(nameMembers(list(beats, 1))).toEqual(listed);
      for (const [at, { beat, own, isOurs }] of senders.entries()) {
        const member = listed[at]!;
        const isTaken = senders.some((other) => !other.isOurs && other.beat.service === beat.service);
        expect(member.service).toBe(isOurs && isTaken ? `muster-${beat.service}` : beat.service);
        expect(isOwnMember(member)).toBe(isOurs);
        expect(OWN_SERVICES.find((name) => isOfOwnService(name, member))).toBe(findOwnService(member));
        expect(asAnnounced(member)).toMatchObject({ service: beat.service, tags: own });
        const showsNoClash = beat.service === 'web' || (isOurs && !isTaken);
        expect('muster-owner' in member.tags).toBe(!showsNoClash);
      }
    }),
  );
});

test("a member that announces the longer name with Muster's tag is not taken for Muster's", () => {
  const beat = { service: 'muster-producer', tags: { 'muster-owner': 'muster' }, vitals: { checks: [] } };
  expect(list([beat as unknown as Beat], 1).some(isOwnMember)).toBe(false);
});

test('a member with all 32 tags stays readable', () => {
  const tags = Object.fromEntries(Array.from({ length: 32 }, (_, at) => [`tag-${at}`, 'x']));
  const [member] = list([{ service: 'gateway', tags, vitals: { checks: [] } } as unknown as Beat], 1);
  expect(tagsSchema.parse(member?.tags)).toHaveProperty('muster-owner', 'team');
});
