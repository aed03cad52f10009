/** Events about which nobody wants a message. Each is over when `inject` resolves, and the pair then watches on. */
import { inTurn } from '../deploy/application.js';
import type { Needs } from '../deploy/local-deployment.js';
import type { Faults, Testbed } from '../play/fault.js';

const SCANNER = [{ path: '/wp-login.php' }, { path: '/.env' }];
/** Like `minReadySeconds` of a Deployment. */
const READY_MS = 5000;

const harmless =
  (event: (testbed: Testbed) => Promise<unknown>, needs: Needs = {}, seconds = 20): Faults[string] =>
  () => ({ cause: null, harms: [], needs, seconds, inject: (testbed) => event(testbed).then(() => () => undefined) });

const atRate = (factor: number, forMs: number): Faults[string] =>
  harmless(async ({ traffic, watch }) => {
    traffic.scale(factor);
    await watch.wait(forMs);
    traffic.scale(1);
  });

export const HARMLESS_EVENTS: Faults = {
  // Every pair begins on an empty database, so this one adds nothing.
  'first-start': harmless(() => Promise.resolve()),
  'rolling-restart': harmless(
    async ({ deployment, watch }) => {
      for (const instance of deployment.instances) {
        await instance.restart();
        await instance.ready();
        await watch.wait(READY_MS);
      }
    },
    { instances: 2 },
  ),
  'bad-requests': harmless(async ({ application, traffic, watch }) => {
    const all = [...application.badRequests, ...SCANNER];
    let at = 0;
    const timer = setInterval(() => void traffic.ask({ ...inTurn(at++, all), mayFail: true }), 100);
    await watch.wait(25_000).finally(() => clearInterval(timer));
  }),
  burst: atRate(5, 10_000),
  idle: atRate(0, 70_000),
  'scale-down': harmless(
    ({ application, deployment }) => deployment.firstOf(application.web).stop(),
    { instances: 2 },
    70,
  ),
};
