/** Events about which nobody wants a message. Each is over when `inject` resolves, and the pair then watches on. */
import { indexing, SEARCH } from '../applications/archive.js';
import { asksFor, inTurn } from '../deploy/application.js';
import type { Needs } from '../deploy/local-deployment.js';
import type { Fault, Faults, Testbed } from '../play/fault.js';

const SCANNER = [{ path: '/wp-login.php' }, { path: '/.env' }];
/** Like `minReadySeconds` of a Deployment. */
const READY_MS = 5000;
/** A slowdown is sent after three quarters of a minute. */
const WATCH_SECONDS = 60;

type Event = (testbed: Testbed) => Promise<unknown>;

export const faultOf = (event: Event): Fault => ({
  cause: null,
  harms: [],
  inject: (testbed) => event(testbed).then(() => () => undefined),
});

const harmless =
  (event: Event, needs: Needs = {}, seconds = WATCH_SECONDS): Faults[string] =>
  () => ({ ...faultOf(event), needs, seconds });

const atRate = (factor: number, forMs: number): Faults[string] =>
  harmless(async ({ traffic, watch }) => {
    traffic.scale(factor);
    await watch.wait(forMs);
    traffic.scale(1);
  });

const restart =
  (pauseMs: number): Event =>
  async ({ deployment, watch }) => {
    for (const instance of deployment.instances) {
      await instance.restart();
      await instance.ready();
      await watch.wait(pauseMs);
    }
  };

const searches: Event = ({ traffic, watch }) => watch.wait(15_000).finally(traffic.add(130, () => SEARCH));
const batch: Event = ({ traffic }) => traffic.ask(indexing(200, 60));

/** Harmless events of `archive` that overlap, each at its second. The cache of the archive fills for minutes. */
const meeting =
  (...events: readonly (readonly [second: number, event: Event])[]): Faults[string] =>
  (application, name) =>
    asksFor(application, name) && {
      ...faultOf((testbed) =>
        Promise.all(events.map(([second, event]) => testbed.watch.wait(1000 * second).then(() => event(testbed)))),
      ),
      warmUpSeconds: 180,
      seconds: 100,
    };

export const HARMLESS_EVENTS: Faults = {
  // Every pair begins on an empty database, so this one adds nothing.
  'first-start': harmless(() => Promise.resolve()),
  'rolling-restart': harmless(restart(READY_MS), { instances: 2 }),
  'bad-requests': harmless(async ({ application, traffic, watch }) => {
    const all = [...application.badRequests, ...SCANNER];
    const end = traffic.add(10, (at) => ({ ...inTurn(at, all), mayFail: true }));
    await watch.wait(25_000).finally(end);
  }),
  burst: atRate(5, 10_000),
  idle: atRate(0, 70_000),
  'scale-down': harmless(
    ({ application, deployment }) => deployment.firstOf(application.web).stop(),
    { instances: 2 },
    70,
  ),
  'restart-after-burst': meeting([0, searches], [17, restart(0)]),
  'burst-in-batch': meeting([0, batch], [17, searches]),
  'burst-after-restart': meeting([0, batch], [11, restart(0)], [34, searches]),
};
