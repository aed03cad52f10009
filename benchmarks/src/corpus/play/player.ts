/** Starts an application with its customers, and plays a fault on it. */
import type { Application } from '../deploy/application.js';
import type { Deployment } from '../deploy/deployment.js';
import type { Truth } from '../score/cause.js';
import type { Fault, Testbed } from './fault.js';
import { senderTo, Traffic } from './traffic.js';
import type { Watch } from './watch.js';

const JOIN_MS_MAX = 180_000;

interface Start<On> {
  readonly application: Application;
  readonly deployment: On;
  readonly watch: Watch;
  readonly providerUrl?: string | undefined;
}

/** Resolves when all members are HEALTHY. `cleanup` stops the traffic. */
export async function startTestbed<On extends Deployment>(
  { application, deployment, watch, providerUrl }: Start<On>,
  cleanup: AsyncDisposableStack,
): Promise<Testbed<On>> {
  await deployment.start();
  const haveJoined = (): Promise<boolean> =>
    watch.within(JOIN_MS_MAX, async () => watch.areHealthy(await deployment.nodeIds()));
  // The gateway can pass on the requests of `seed` only when it knows a member.
  if (application.isBehindGateway) await haveJoined();
  const send = senderTo(deployment);
  const headers = await application.seed?.(send, providerUrl);
  const traffic = cleanup.adopt(new Traffic(application, send, headers), (one) => one.stop());
  if (!(await haveJoined())) throw new Error(`The members of ${application.name} do not become HEALTHY.`);
  return { application, deployment, watch, traffic };
}

/** The fault lasts as long as `hold` takes, and is repaired whatever happens. */
export async function play<On extends Deployment, Held>(
  testbed: Testbed<On>,
  fault: Fault<On>,
  hold: () => Promise<Held>,
): Promise<Omit<Truth, 'keys'> & { readonly held: Held }> {
  const calmUntilUnixMs = fault.isNeverCalm ? 0 : Date.now();
  await fault.prepare?.(testbed);
  const beganUnixMs = Date.now();
  const repair = await fault.inject(testbed);
  try {
    const held = await hold();
    return { calmUntilUnixMs, beganUnixMs, repairedUnixMs: Date.now(), held };
  } finally {
    await repair();
  }
}
