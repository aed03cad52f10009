/** Runs the programs of Apache Kafka from its jars, in a temporary folder. */
import { randomBytes } from 'node:crypto';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TestProcess, programIn } from '@muster/testing';
import type { SearchOptions } from './found-server.js';
import { kafkaJars } from './kafka-jars.js';

const JAVA_MAJOR_MIN = 17;
const FORMAT_WITHIN_MS = 60_000;
/** Tests want a quick start more than peak speed. */
const JVM = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Djava.awt.headless=true'];

export interface KafkaProgram {
  readonly java: string;
  readonly jars: string;
  readonly env: SearchOptions['env'];
  /** The caller removes it. */
  readonly folder: string;
}

export async function kafkaProgram(options: SearchOptions): Promise<KafkaProgram | { readonly reason: string }> {
  const java = await usableJava(options);
  if ('reason' in java) return java;
  const jars = await kafkaJars(options);
  if ('reason' in jars) return jars;
  const folder = await mkdtemp(join(tmpdir(), 'muster-kafka-'));
  await writeFile(join(folder, 'log4j2.properties'), LOGGING);
  return { java: java.program, jars: jars.folder, env: options.env, folder };
}

export const newClusterId = (): string => randomBytes(16).toString('base64url');

export const propertiesText = (settings: Readonly<Record<string, string | number | boolean>>): string =>
  Object.entries(settings)
    .map(([key, value]) => `${key}=${value}\n`)
    .join('');

/** Resolves with the reason of a failure, or null. `settings` is the name of a file. */
export async function formatStorage(
  program: KafkaProgram,
  { settings, clusterId, more }: { settings: string; clusterId: string; more: readonly string[] },
): Promise<string | null> {
  const args = ['format', `--cluster-id=${clusterId}`, '--config', settings, ...more];
  const format = run(program, [program.java, '-Xmx128m'], ['kafka.tools.StorageTool', ...args]);
  return (await format.succeeds(FORMAT_WITHIN_MS)) ? null : `formatting Kafka's storage failed: ${format.report()}`;
}

/** `before` is a command that runs the broker, for instance in another network namespace. */
export const launchBroker = (program: KafkaProgram, settings: string, before: readonly string[] = []): TestProcess =>
  run(program, [...before, program.java, '-Xmx384m'], ['kafka.Kafka', settings]);

/** Runs a Java source file with Kafka's clients on its class path. Needs a JDK. */
export const launchJavaClient = (program: KafkaProgram, file: string, args: readonly string[]): TestProcess =>
  run(program, [program.java, '-Xmx128m'], [file, ...args], 'pipe');

function run(
  { jars, env, folder }: KafkaProgram,
  java: readonly string[],
  main: readonly string[],
  input: 'pipe' | 'ignore' = 'ignore',
): TestProcess {
  const [command = '', ...args] = java;
  const logging = `-Dlog4j2.configurationFile=${join(folder, 'log4j2.properties')}`;
  return new TestProcess(command, [...args, ...JVM, logging, '-cp', join(jars, '*'), ...main], {
    cwd: folder,
    env,
    stdio: [input, 'pipe', 'pipe'],
  });
}

async function usableJava({ env }: SearchOptions): Promise<{ readonly program: string } | { readonly reason: string }> {
  const home = env['JAVA_HOME'];
  const program = programIn('java', env, home === undefined ? [] : [join(home, 'bin')]);
  const remedy = `Kafka needs Java ${JAVA_MAJOR_MIN} or later (Debian: apt-get install default-jre-headless)`;
  if (program === null) return { reason: `no java on the PATH; ${remedy}` };
  const run = new TestProcess(program, ['-version'], { env });
  await run.succeeds(60_000);
  const major = Number(/version "(\d+)/.exec(run.report())?.[1] ?? 0);
  return major >= JAVA_MAJOR_MIN ? { program } : { reason: `${program} is Java ${major}; ${remedy}` };
}

const LOGGING = `status=warn
appender.out.type=Console
appender.out.name=OUT
appender.out.layout.type=PatternLayout
appender.out.layout.pattern=%p %m (%c{1})%n
rootLogger.level=warn
rootLogger.appenderRef.out.ref=OUT
`;
