/** Lets a real client ask a server for each way in which work ends, and compares what it saw with the agent's counts. */
import { randomUUID } from 'node:crypto';
import type { Histogram } from '@muster/contracts';
import { KafkaCluster, OwnServer } from '@muster/test-servers';
import { eventually, freePort } from '@muster/testing';
import type { Preloaded } from '../../../testing/preloaded.js';
import type { Run } from '../harness.js';
import { HTTP } from './http.js';
import { MESSAGES } from './messages.js';
import { OPERATIONS } from './operations.js';
import { QUEUES } from './queues.js';
import { type Ending, PRELUDE, type Subject, TIMES } from './subject.js';

type Start = (run: Omit<Run, 'packages'>) => Promise<Preloaded>;
type Counts = Partial<Record<string, number>>;

export const SUBJECTS: readonly Subject[] = [...HTTP, ...OPERATIONS, ...MESSAGES, ...QUEUES];
const WITHIN_MS = 90_000;

/** Returns a function that gives the address of a broker. Each broker starts when it is first asked for. */
export function brokerFixture(): (kind: NonNullable<Subject['broker']>) => Promise<string> {
  const started = new Map<string, { readonly url: string; stop(): Promise<unknown> }>();
  afterAll(() => Promise.all(Array.from(started.values(), (broker) => broker.stop())));
  return async (kind) => {
    const broker = started.get(kind) ?? (await (kind === 'kafka' ? startKafka() : OwnServer.start(kind)));
    started.set(kind, broker);
    return broker.url;
  };
}

async function startKafka(): Promise<{ url: string; stop(): Promise<unknown> }> {
  const cluster = await KafkaCluster.prepare(process.env, [{ address: '127.0.0.1', before: [] }]);
  await cluster.brokers[0]?.start();
  return cluster;
}

/** Returns how the agent has counted the work whose name ends in `name`. Outcomes that have not occurred are left out. */
function countedAs({ coordinator }: Preloaded, name: string): Counts {
  const latest: Histogram | undefined = coordinator.beats
    .flatMap(({ results }) => results?.durations ?? [])
    .findLast(({ of }) => !of.includes('://') && of.endsWith(name));
  const { n = '0', untimed = 0, failed = 0, refused = 0, unknown = 0 } = latest ?? {};
  const succeeded = n.split(',').reduce((sum, count) => sum + Number(count), untimed - failed - refused - unknown);
  return Object.fromEntries(Object.entries({ succeeded, refused, failed, unknown }).filter(([, count]) => count > 0));
}

/** Resolves with the number of each verdict for each ending. */
async function call(start: Start, subject: Subject, env: NodeJS.ProcessEnv, names: string[]): Promise<unknown> {
  const main = `${PRELUDE} ${subject.caller}
    const seen = {};
    await Promise.all(${JSON.stringify(names)}.flatMap((name) => Array.from({ length: TIMES }, async () => {
      const verdict = await ask(name).catch(() => 'failed'), counts = (seen[name] ??= {});
      counts[verdict] = (counts[verdict] ?? 0) + 1;
    })));
    process.stdout.write('seen ' + JSON.stringify(seen) + '\\n', () => process.exit());`;
  const caller = await start({ files: { 'main.mjs': main }, env, isBare: true });
  return JSON.parse(await waitForLine(caller, 'seen '));
}

async function waitForLine({ process: child }: Preloaded, start: string): Promise<string> {
  const find = (): string | undefined => new RegExp(`^${start}(.*)\\n`, 'm').exec(child.output)?.[1];
  const hasEnded = (): boolean => child.hasEnded || find() !== undefined;
  await eventually(`the line "${start}"`, () => child.report(), hasEnded, WITHIN_MS);
  const rest = find();
  if (rest === undefined) throw new Error(`no line "${start}": ${child.report()}`);
  return rest;
}

/** Resolves with the server, once it has joined and takes work. */
export async function startServer(start: Start, source: string, env: NodeJS.ProcessEnv): Promise<Preloaded> {
  const server = await start({ files: { 'main.mjs': `${PRELUDE} ${source}; console.log('ready');` }, env });
  await waitForLine(server, 'ready');
  await server.joined();
  return server;
}

export async function expectCountsOfCaller(start: Start, subject: Subject, broker: string | undefined): Promise<void> {
  const env = {
    PORT: String(await freePort()),
    BROKER: broker,
    UNIQUE: `shop${randomUUID().replaceAll(/[\d-]/g, '')}-`,
  };
  const server = await startServer(start, subject.server, env);
  const endings = Object.entries(subject.endings);
  const tabulate = (cell: (ending: Ending, name: string) => Counts): object =>
    Object.fromEntries(endings.map(([name, ending]) => [name, cell(ending, name)]));

  const seen = await call(start, subject, env, Object.keys(subject.endings));
  expect(seen).toEqual(tabulate(({ verdict }) => ({ [verdict]: TIMES })));

  const expected = tabulate(({ verdict, isUnseen }) => ({ [isUnseen ? 'unknown' : verdict]: TIMES }));
  const readCounted = (): object =>
    tabulate((ending, name) => {
      const counts = countedAs(server, ending.countedAs ?? name);
      return ending.isRetried ? Object.fromEntries(Object.keys(counts).map((outcome) => [outcome, TIMES])) : counts;
    });
  const agree = (counted: object): boolean => JSON.stringify(counted) === JSON.stringify(expected);
  // A wait that times out is left to the comparison below, which shows the rows that differ.
  await eventually('the counts agree', readCounted, agree, WITHIN_MS / 3).catch(() => undefined);
  expect(readCounted()).toEqual(expected);
  if (!subject.dies) return;

  // A killed process takes its counts with it, so it must not have reported any outcome of the work in its hands.
  const countAll = (): number | undefined => server.coordinator.beats.at(-1)?.results?.count;
  // The totals may come one heartbeat after the histograms.
  const { length } = server.coordinator.beats;
  await server.beat(() => server.coordinator.beats.length > length + 1);
  const countBefore = countAll();
  expect(await call(start, subject, env, ['killed'])).toEqual({ killed: { failed: TIMES } });
  expect([await server.ended(), countAll(), countedAs(server, 'killed')]).toEqual(['SIGKILL', countBefore, {}]);
}
