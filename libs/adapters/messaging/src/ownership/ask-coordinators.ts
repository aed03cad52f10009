/** Asks the coordinators of a service under which owner they use Kafka. */
import { type ClientTls, coordinatorAddresses, exchange } from '@muster/net';
import { KAFKA_USE_PATH, type KafkaUse } from './kafka-use.js';
import type { MemberFacts } from './owner-rules.js';

type Answer = MemberFacts['answer'];

const ANSWER_MS_MAX = 2000;
const ANSWER_BYTES_MAX = 64 * 1024;
/** During a start or an upgrade, coordinators differ in what they know. The first of these counts. */
const PRECEDENCE = ['open', 'refused', 'undecided', 'unused', 'unaware'] as const;

export async function askCoordinators(
  coordinators: readonly string[],
  token: string | undefined,
  tls: ClientTls,
): Promise<Answer> {
  const ask = async (url: string): Promise<Answer> => {
    const options = { token, timeoutMs: ANSWER_MS_MAX, bytesMax: ANSWER_BYTES_MAX };
    const { status, text } = await exchange(url.replace(/\/$/, '') + KAFKA_USE_PATH, {
      ...options,
      tls: tls.connect(),
    });
    if (status === 404) return 'unaware';
    if (status !== 200) return 'unanswered';
    const use = JSON.parse(text) as KafkaUse;
    return use.state === 'unused' && use.owner === null ? 'unaware' : use;
  };
  const urls = await coordinatorAddresses(coordinators).catch(() => []);
  const answers = await Promise.all(urls.map((url) => ask(url).catch((): Answer => 'unanswered')));
  const having = (state: string) => answers.find((it) => (typeof it === 'string' ? it : it.state) === state);
  return PRECEDENCE.map(having).find((answer) => answer !== undefined) ?? 'unanswered';
}
