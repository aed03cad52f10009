/** What every source of the view promises: coordinators, shared backends, and gossip. */
import type { MemberMark, WatchMessage } from '@muster/contracts';
import { eventually, until } from '@muster/testing';
import type { MembershipView } from '../src/view/membership-view.js';

/** One cluster, and one gateway that reads it. */
export interface ViewFixture {
  readonly view: MembershipView;
  /** Brings the member into service. */
  join(nodeId: string): Promise<void>;
  /** Sets the mark by an operator action. */
  mark(nodeId: string, mark: Exclude<MemberMark, 'damped'>): Promise<void>;
  /** The member falls silent for good. */
  fail(nodeId: string): Promise<void>;
  /** Makes the source of membership unreachable. */
  cut(): void;
  mend(): Promise<void>;
  close(): Promise<void>;
}

/** A source that decides admits members, declares them DOWN and accepts operator actions. Gossip only reports. */
const PROMISES = {
  decides: { present: 'HEALTHY', lost: 'DOWN', marks: ['cordoned', 'draining'], hasQuorum: true },
  reports: { present: 'JOINING', lost: 'SUSPECT', marks: ['draining'], hasQuorum: false },
} as const;

/** What gossip adds has no index in the log, and comes as a snapshot. */
const mentions = (nodeId: string, update: WatchMessage): boolean =>
  update.kind === 'member'
    ? update.member.nodeId === nodeId
    : update.kind === 'snapshot' && nodeId in update.status.membership;

export function membershipViewContract(
  name: string,
  open: () => Promise<ViewFixture>,
  source: keyof typeof PROMISES = 'decides',
): void {
  const { present, lost, marks, hasQuorum } = PROMISES[source];
  describe(`the view of members from ${name}`, () => {
    let fixture: ViewFixture;
    beforeEach(async () => {
      fixture = await open();
    });
    afterEach(() => fixture.close());
    const statusOf = (nodeId: string) => () => fixture.view.member(nodeId)?.status;
    const joined = async (nodeId: string): Promise<void> => {
      await fixture.join(nodeId);
      await eventually(`${nodeId} is there`, statusOf(nodeId), (status) => status === present);
    };

    test('members that join are listed with where they are, and every listener is told', async () => {
      const { view } = fixture;
      const routed: string[] = [];
      const messages: WatchMessage[] = [];
      view.subscribe((members) => routed.splice(0, routed.length, ...members.map(({ nodeId }) => nodeId)));
      view.listen((message) => messages.push(message));
      await joined('a');
      await joined('b');
      expect(view.readiness().ok).toBe(true);
      await until('its quorum is as promised', () => view.status()?.hasQuorum === hasQuorum);
      expect(view.status()).toMatchObject({ totalNodes: 2, healthyNodes: hasQuorum ? 2 : 0 });
      expect(view.member('a')).toMatchObject({ service: 'consumer', httpUrl: 'http://127.0.0.1:9/', marks: [] });
      expect(routed.toSorted()).toEqual(['a', 'b']);
      await until('news of b', () => messages.some((update) => mentions('b', update)));
    });

    test('drain and cordon are marks of a member, which stays what it was', async () => {
      await joined('a');
      for (const mark of marks.toReversed()) await fixture.mark('a', mark);
      const shown = () => fixture.view.member('a')?.marks.join();
      await eventually('all are shown', shown, (text) => text === marks.join());
      expect(statusOf('a')()).toBe(present);
    });

    test(`a member that fell silent is ${lost}, and has no score`, async () => {
      await joined('a');
      await joined('b');
      await fixture.fail('a');
      await eventually(`it is ${lost}`, statusOf('a'), (status) => status === lost);
      const totalNodes = lost === 'DOWN' ? 1 : 2;
      expect(fixture.view.status()).toMatchObject({ totalNodes, membership: { a: { healthScore: 0 } } });
    });

    test('while nobody vouches for it the view stays, grows older, and says that it has no quorum', async () => {
      const { view } = fixture;
      await joined('a');
      fixture.cut();
      await until('there is no quorum', () => view.status()?.hasQuorum === false);
      expect(view.member('a')?.status).toBe(present);
      await until('it states its age', () => view.readiness().detail.includes('serving a view that is'));
      expect(view.readiness().ok).toBe(true);
      const ageMs = view.ageMs();
      await until('it grows older', () => view.ageMs() > ageMs);
      await fixture.mend();
      await until('it is right again', () => view.status()?.hasQuorum === hasQuorum);
      expect(view.member('a')?.status).toBe(present);
    });
  });
}
