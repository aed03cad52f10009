/** Applies the remedy of a stuck consumer, once the leading coordinator has given this member its turn. */
import type { Logger, RemedyTurn } from '@muster/contracts';
import { ClientTls, type ClientTlsOptions, exchange } from '@muster/net';
import { formatVerdict } from '@muster/wording';
import { errorText } from './error-text.js';
import type { Watch } from './watch.js';

export interface RemedyHost {
  readonly nodeId: () => string;
  readonly logger: Logger;
  readonly tls: ClientTlsOptions | undefined;
  coordinators(): readonly string[];
  token(): string | undefined;
  leave(): Promise<void>;
}

const ASK_EVERY_MS = 5000;
const ANSWER_MS_MAX = 8000;
const ANSWER_BYTES_MAX = 64 * 1024;

export class Remedies {
  private readonly notBeforeMs = new WeakMap<Watch, number>();
  private requestCount = 0;

  constructor(private readonly host: RemedyHost) {}

  /** Asks for a turn, and applies the remedy if it is granted. Runs at each poll of a stuck consumer. Never rejects. */
  async consider(watch: Watch): Promise<void> {
    const { remedy } = watch.options;
    if (remedy === undefined || performance.now() < (this.notBeforeMs.get(watch) ?? 0)) return;
    const { logger } = this.host;
    const { group } = watch.judge;
    let pauseMs = ASK_EVERY_MS;
    this.notBeforeMs.set(watch, Infinity);
    try {
      const { granted, waitMs } = await this.askForTurn(group);
      // A member that has had its turn asks again later than the members that still wait, so that they go first.
      if (Number.isFinite(waitMs)) pauseMs = granted ? waitMs + ASK_EVERY_MS : waitMs;
      const { current } = watch;
      if (granted !== true || current.state !== 'stuck') return;
      const reason = formatVerdict(current.verdict);
      logger.error(
        { group, reason },
        remedy === 'exit' ? 'this process ends: a consumer is stuck' : 'applying the remedy to a stuck consumer',
      );
      if (remedy === 'exit') await this.host.leave().finally(() => process.exit(1));
      else await remedy(reason);
    } catch (error) {
      logger.warn({ group, error: errorText(error) }, 'the remedy of a stuck consumer was not applied');
    } finally {
      this.notBeforeMs.set(watch, performance.now() + pauseMs);
    }
  }

  /** Asks the coordinators in rotation for a turn. Each of them forwards the request to the leader. */
  private async askForTurn(group: string): Promise<RemedyTurn> {
    const { host } = this;
    const urls = host.coordinators();
    if (urls.length === 0) throw new Error('no coordinator is known that could give this member its turn');
    const target = new URL('cluster/groups/remedy', urls[this.requestCount++ % urls.length]);
    const { status, text } = await exchange(target, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      token: host.token(),
      body: JSON.stringify({ nodeId: host.nodeId(), group }),
      tls: new ClientTls(host.tls).connect(),
      timeoutMs: ANSWER_MS_MAX,
      bytesMax: ANSWER_BYTES_MAX,
    });
    if (status === 200) return JSON.parse(text) as RemedyTurn;
    const why = status === 404 ? 'its release is too old to schedule remedies' : text.slice(0, 200);
    throw new Error(`${target.origin} answered ${status}: ${why}`);
  }
}
