/** Checks what Muster promises for the shop's failures, which follow each other on one deployment. */
import { SHOP } from '../corpus/applications/shop.js';
import type { Deployment } from '../corpus/deploy/deployment.js';
import { PORTABLE_FAULTS } from '../corpus/faults/portable.js';
import type { Testbed } from '../corpus/play/fault.js';
import { play, startTestbed } from '../corpus/play/player.js';
import type { Watch } from '../corpus/play/watch.js';
import { identityOf } from '../corpus/score/messages.js';
import type { Failure } from './failures.js';

const MESSAGE_MS_MAX = 60_000;
/** A failure lasts this long beyond its first message, so that its symptoms can open problems of their own. */
const HOLD_MS = 10_000;
const CALM_MS = 5000;
export const CALM_MS_MAX = 180_000;

export interface Outcome {
  readonly beganUnixMs: number;
  /** Null if no message came before the repair. */
  readonly firstAfterMs: number | null;
  /** What the messages fail to say. Empty if they name the cause. */
  readonly misses: readonly string[];
  /** The titles of the problems in all messages, recovery included. */
  readonly problems: readonly string[];
  /** Those that were listed, and ended or were merged before a message was due. */
  readonly unsent: readonly string[];
  readonly messageCount: number;
  readonly hasRecovered: boolean;
}

/** Starts the shop and its customers. */
export async function withCalmShop<On extends Deployment, T>(
  deployment: On,
  watch: Watch,
  use: (testbed: Testbed<On>) => Promise<T>,
): Promise<T> {
  await using cleanup = new AsyncDisposableStack();
  const testbed = await startTestbed({ application: SHOP, deployment, watch }, cleanup);
  if (!(await becomesCalm(testbed))) throw new Error('The shop has a problem before any failure is played.');
  return await use(testbed);
}

/** The repair also waits for `hold`, which is called when the failure begins. */
export async function outcomeOf(
  testbed: Testbed<Deployment>,
  failure: Failure,
  hold?: () => Promise<unknown>,
): Promise<Outcome> {
  const { watch } = testbed;
  const { fault: name = failure.id } = failure;
  const fault = PORTABLE_FAULTS[name]?.(SHOP, name);
  if (!fault) throw new Error(`The shop has no fault ${name}.`);
  watch.reset();
  const { held } = await play(testbed, fault, async () => {
    await failure.begins?.(testbed);
    const beganUnixMs = Date.now();
    const [verdict] = await Promise.all([judge(watch, failure, beganUnixMs), hold?.()]);
    return { ...verdict, beganUnixMs };
  });
  const hasRecovered = await becomesCalm(testbed);
  const sent = Map.groupBy(
    watch.messages.flatMap(({ problems }) => problems),
    identityOf,
  );
  return {
    ...held,
    problems: [...sent.values()].flatMap(([first]) => first?.title ?? []),
    unsent: [...watch.listed].flatMap(([identity, title]) => (sent.has(identity) ? [] : title)),
    messageCount: watch.messages.length,
    hasRecovered,
  };
}

async function judge(
  watch: Watch,
  { title, details, later }: Failure,
  beganUnixMs: number,
): Promise<Pick<Outcome, 'firstAfterMs' | 'misses'>> {
  await watch.within(MESSAGE_MS_MAX, () => watch.messages.length > 0);
  const [first] = watch.messages;
  if (first === undefined) return { firstAfterMs: null, misses: [`no message within ${MESSAGE_MS_MAX / 1000} s`] };
  const misses = details.filter((one) => !one.test(first.text)).map((one) => `the first message lacks ${one}`);
  if (!title.test(first.problems[0]?.title ?? '')) misses.unshift(`the first title does not match ${title}`);
  if (later === undefined) await watch.within(HOLD_MS, () => false);
  else if (!(await watch.within(MESSAGE_MS_MAX, () => watch.messages.some(({ text }) => later.test(text)))))
    misses.push(`no later message says ${later}`);
  return { firstAfterMs: first.atUnixMs - beganUnixMs, misses };
}

/** For `CALM_MS` no problem is open, all members are HEALTHY, and the latest purchases get their mails. */
export function becomesCalm({ deployment: shop, watch }: Testbed<Deployment>): Promise<boolean> {
  const mails = (): Promise<number> =>
    shop.query('SELECT id FROM shop.mails WHERE id > (SELECT max(id) - 10 FROM shop.orders)');
  let troubledAtMs = performance.now();
  return watch.within(CALM_MS_MAX, async () => {
    if (!watch.isCalm || !(await watch.areHealthy(await shop.nodeIds()))) troubledAtMs = performance.now();
    return performance.now() - troubledAtMs >= CALM_MS && (await mails()) >= 9;
  });
}

/** Empty if the failure kept every promise. */
export const faultsOf = ({ misses, problems, hasRecovered }: Outcome): string[] => [
  ...misses,
  ...(problems.length > 1 ? [`${problems.length} problems for one cause: ${problems.join('; ')}`] : []),
  ...(hasRecovered ? [] : [`not calm ${CALM_MS_MAX / 1000} s after the repair`]),
];
