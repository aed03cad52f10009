/** Plays failures on the shop and judges the messages, for the benchmark and for `integration-tests/incident.sh`. */
import { Customers } from './customers.js';
import type { ShopDeployment } from './deployment.js';
import type { Failure } from './failures.js';
import type { Shop } from './shop.js';
import { identityOf, type Watch } from './watch.js';

const MESSAGE_MS_MAX = 60_000;
/** A failure lasts this long beyond its first message, so that its symptoms can open problems of their own. */
const HOLD_MS = 10_000;
const CALM_MS = 5000;
const CALM_MS_MAX = 180_000;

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

export class Player {
  private constructor(
    private readonly shop: ShopDeployment,
    private readonly watch: Watch,
    readonly customers: Customers,
  ) {}

  /** Starts the shop and its customers. */
  static async run<T>(shop: ShopDeployment, watch: Watch, use: (player: Player) => Promise<T>): Promise<T> {
    await shop.start();
    if (!(await watch.within(CALM_MS_MAX, async () => watch.areHealthy(await shop.nodeIds()))))
      throw new Error("The shop's members do not become HEALTHY.");
    const player = new Player(shop, watch, new Customers(shop));
    try {
      if (!(await player.becomesCalm())) throw new Error('The shop has a problem before any failure is played.');
      return await use(player);
    } finally {
      player.customers.stop();
    }
  }

  /** Resolves with the number of messages. */
  async rollingRestart(shop: Shop, quietMs: number): Promise<number> {
    const { watch } = this;
    watch.reset();
    for (const instance of shop.instances) {
      await shop.deploy(instance);
      const isBack = async (): Promise<boolean> => {
        await fetch(`http://127.0.0.1:${instance.port}`, { method: 'HEAD', signal: AbortSignal.timeout(CALM_MS) });
        return watch.areHealthy([instance.nodeId]);
      };
      if (!(await watch.within(CALM_MS_MAX, isBack))) throw new Error(`${instance.nodeId} did not come back.`);
    }
    await watch.within(quietMs, () => false);
    await this.becomesCalm();
    return watch.messages.length;
  }

  /** The repair also waits for `hold`, which is called when the failure begins. */
  async play(failure: Failure, hold?: () => Promise<unknown>): Promise<Outcome> {
    const { watch } = this;
    watch.reset();
    const repair = await failure.begin(this.shop, this.customers, watch);
    const beganUnixMs = Date.now();
    const [verdict] = await Promise.all([this.judge(failure, beganUnixMs), hold?.()]).finally(repair);
    const hasRecovered = await this.becomesCalm();
    const sent = Map.groupBy(
      watch.messages.flatMap(({ problems }) => problems),
      identityOf,
    );
    return {
      ...verdict,
      beganUnixMs,
      problems: [...sent.values()].flatMap(([first]) => first?.title ?? []),
      unsent: [...watch.listed].flatMap(([identity, title]) => (sent.has(identity) ? [] : title)),
      messageCount: watch.messages.length,
      hasRecovered,
    };
  }

  private async judge(
    { title, details, later }: Failure,
    beganUnixMs: number,
  ): Promise<Pick<Outcome, 'firstAfterMs' | 'misses'>> {
    const { watch } = this;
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
  private becomesCalm(): Promise<boolean> {
    const { shop, watch } = this;
    const mails = (): Promise<number> =>
      shop.query('SELECT id FROM shop.mails WHERE id > (SELECT max(id) - 10 FROM shop.orders)');
    let troubledAtMs = performance.now();
    return watch.within(CALM_MS_MAX, async () => {
      if (!watch.isCalm || !(await watch.areHealthy(await shop.nodeIds()))) troubledAtMs = performance.now();
      return performance.now() - troubledAtMs >= CALM_MS && (await mails()) >= 9;
    });
  }
}

/** Empty if the failure kept every promise. */
export const faultsOf = ({ misses, problems, hasRecovered }: Outcome): string[] => [
  ...misses,
  ...(problems.length > 1 ? [`${problems.length} problems for one cause: ${problems.join('; ')}`] : []),
  ...(hasRecovered ? [] : [`not calm ${CALM_MS_MAX / 1000} s after the repair`]),
];
