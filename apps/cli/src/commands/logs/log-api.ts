/** Reaches the log API: through a gateway if one serves it, otherwise at a consumer. */
import { messageOf } from '@muster/base';
import { getJson, type Token } from '../../cluster-client/http-json.js';
import { readTokenAt } from '../../cluster-client/token-rule.js';
import { CliError, EXIT } from '../../exit-codes.js';
import { ANSWER_MS_MAX, bodyOf, consumersOf, PAGE_BYTES_MAX, Refusal } from './consumers.js';

export class LogApi {
  constructor(
    private readonly urls: readonly string[],
    private readonly token: Token,
  ) {}

  /** `rest` follows `/logs`. */
  get<T>(rest: string): Promise<T> {
    return this.first(async (base, token) =>
      bodyOf<T>(await getJson(base + rest, ANSWER_MS_MAX, { token, bytesMax: PAGE_BYTES_MAX })),
    );
  }

  /** The first successful result. An invalid or forbidden request is not tried elsewhere. */
  async first<T>(ask: (base: string, token: Token) => Promise<T>): Promise<T> {
    const faults: string[] = [];
    for await (const base of this.bases()) {
      try {
        return await ask(base, readTokenAt(base, this.urls, this.token));
      } catch (error) {
        const status = error instanceof Refusal ? error.status : 0;
        if ([400, 401, 403].includes(status))
          throw new CliError(status === 400 ? EXIT.usage : EXIT.failed, messageOf(error));
        if (status !== 404) faults.push(`  ${base}: ${messageOf(error)}`);
      }
    }
    const hint = faults.length === 0 ? ['`muster members` shows whether one runs.'] : [];
    throw new CliError(EXIT.noCluster, ['no consumer answers.', ...faults, ...hint].join('\n'));
  }

  private async *bases(): AsyncGenerator<string> {
    yield* this.urls.map((url) => `${url}/api/logs`);
    yield* (await consumersOf(this.urls, this.token)).map((url) => `${url}/logs`);
  }
}
