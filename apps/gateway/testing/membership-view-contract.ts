/** What every source of the view promises: coordinators, and shared backends. */
import type { MemberMark, WatchMessage } from '@muster/contracts';
import { eventually, until } from '@muster/testing';
import type { MembershipView } from '../src/view/membership-view.js';

/** One cluster, and one gateway that reads it. */
export interface ViewFixture {
  readonly view: MembershipView;
  /** Makes the member HEALTHY. */
  join(nodeId: string): Promise<void>;
  /** An operator orders it. */
  mark(nodeId: string, mark: Exclude<MemberMark, 'damped'>): Promise<void>;
  /** The member falls silent for good. */
  fail(nodeId: string): Promise<void>;
  /** Makes the source of membership unreachable. */
  cut(): void;
  mend(): Promise<void>;
  close(): Promise<void>;
}

export function membershipViewContract(name: string, open: () => Promise<ViewFixture>): void {
  describe(`the view of members from ${name}`, () => {
    let fixture: ViewFixture;
    beforeEach(async () => {
      fixture = await open();
    });
    afterEach(() => fixture.close());
    const statusOf = (nodeId: string) => () => fixture.view.member(nodeId)?.status;
    const joined = async (nodeId: string): Promise<void> => {
      await fixture.join(nodeId);
      await eventually(`${nodeId} is there`, statusOf(nodeId), (status) => status === 'HEALTHY');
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
      expect(view.status()).toMatchObject({ totalNodes: 2, healthyNodes: 2, hasQuorum: true });
      expect(view.member('a')).toMatchObject({ service: 'consumer', httpUrl: 'http://127.0.0.1:9/', marks: [] });
      expect(routed.toSorted()).toEqual(['a', 'b']);
      await until('news of b', () => messages.some((news) => news.kind === 'member' && news.member.nodeId === 'b'));
    });

    test('drain and cordon are marks of a member, which stays what it was', async () => {
      await joined('a');
      await fixture.mark('a', 'draining');
      await fixture.mark('a', 'cordoned');
      const marks = () => fixture.view.member('a')?.marks.join();
      await eventually('both are shown', marks, (shown) => shown === 'cordoned,draining');
      expect(statusOf('a')()).toBe('HEALTHY');
    });

    test('a member that fell silent is DOWN, and counted no longer', async () => {
      await joined('a');
      await joined('b');
      await fixture.fail('a');
      await eventually('it is DOWN', statusOf('a'), (status) => status === 'DOWN');
      expect(fixture.view.status()).toMatchObject({ totalNodes: 1, membership: { a: { healthScore: 0 } } });
    });

    test('while nobody vouches for it the view stays, grows older, and says that it has no quorum', async () => {
      const { view } = fixture;
      await joined('a');
      fixture.cut();
      await until('there is no quorum', () => view.status()?.hasQuorum === false);
      expect(view.member('a')?.status).toBe('HEALTHY');
      expect(view.readiness()).toEqual({ ok: true, detail: expect.stringContaining('serving a view that is') });
      const ageMs = view.ageMs();
      await until('it grows older', () => view.ageMs() > ageMs);
      await fixture.mend();
      await until('it is right again', () => view.status()?.hasQuorum === true);
      expect(view.member('a')?.status).toBe('HEALTHY');
    });
  });
}
