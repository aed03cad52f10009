/** Enters the network namespace of a benchmark that starts Kafka. */
import { runInside } from '@muster/test-cluster';
import { kafkaJars } from '@muster/test-servers';
import { printLine } from './progress.js';

/** Like `runInside`. The namespace reaches no registry, so Kafka is fetched first. */
export async function runInsideWithKafka(env: NodeJS.ProcessEnv): Promise<number | null> {
  const jars = await kafkaJars({ env, onProgress: printLine });
  if ('reason' in jars) throw new Error(jars.reason);
  return runInside(env);
}
