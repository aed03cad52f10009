/** A gateway's view of a fake coordinator. `wrap` puts another view in front of it. */
import type { MemberStatusView } from '@muster/contracts';
import { Registry } from 'prom-client';
import type { MembershipView } from '../src/view/membership-view.js';
import { ViewKeeper } from '../src/view/view-keeper.js';
import { FakeCoordinator } from './fake-coordinator.js';
import { memberOf, pulseOf, statusOf } from './members.js';
import type { ViewFixture } from './membership-view-contract.js';
import { silentLogger } from './silent-logger.js';

export async function coordinatorViewFixture(wrap = (agreed: MembershipView) => agreed): Promise<ViewFixture> {
  let fake = await FakeCoordinator.start(statusOf());
  const { port, url } = fake;
  const members = new Map<string, MemberStatusView>();
  let index = 10;
  const emit = (nodeId: string, facts: Partial<MemberStatusView>): void => {
    const before = members.get(nodeId);
    const member = { ...(before ?? memberOf(nodeId, { httpUrl: 'http://127.0.0.1:9/' })), ...facts };
    members.set(nodeId, member);
    index += 1;
    fake.status = { ...statusOf(...members.values()), index };
    fake.emit({ kind: 'member', index, term: 1, from: before?.status ?? null, member });
  };
  const pulse = (): void => void fake.pulses(() => pulseOf(memberOf('nobody'), { index }));
  pulse();
  const agreed = new ViewKeeper({
    coordinators: [url],
    cache: { load: async () => null, save: async () => {}, close: async () => {} },
    quorumDoubtMs: 1000,
    watchSilenceMs: 60_000,
    cacheSaveMs: 60_000,
    metrics: new Registry(),
    logger: silentLogger,
  });
  const view = wrap(agreed);
  await view.start();
  return {
    view,
    join: async (nodeId) => emit(nodeId, {}),
    mark: async (nodeId, mark) => emit(nodeId, { marks: [...(members.get(nodeId)?.marks ?? []), mark].toSorted() }),
    fail: async (nodeId) => emit(nodeId, { status: 'DOWN', healthScore: 0 }),
    cut: () => void fake.close(),
    mend: async () => {
      fake = await FakeCoordinator.start(fake.status, port);
      pulse();
    },
    close: async () => {
      await view.close();
      await fake.close();
    },
  };
}
