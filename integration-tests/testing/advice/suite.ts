/** What the suites of advice share: a suite says which commands it runs, and fails if it has not copied them all. */
import type { Failures } from '@muster/contracts';
import {
  type CommandName,
  findCommandName,
  findKnownError,
  findRuntimeAdvice,
  keepKnownCommands,
} from '@muster/report-texts';
import { TestProcess, until } from '@muster/testing';
import { copyFromReceivers } from './receivers.js';

/** Returns the commands of some advice, as copied from the receivers. */
export type Copy = (advice: string | undefined) => string[];

export interface Suite {
  readonly title: string;
  readonly commands: readonly CommandName[];
  readonly run: (copy: Copy) => Promise<void>;
}

export type CommandLine = readonly [program: string, ...args: string[]];

const WITHIN_MS = 120_000;
/** A problem keeps this much of its advice. */
const ADVICE_LENGTH_MAX = 700;
const cleanUps: (() => unknown)[] = [];

export function testSuites(suites: readonly Suite[]): void {
  afterEach(async () => {
    for (const cleanUp of cleanUps.splice(0).toReversed()) await cleanUp();
  });
  test.each(suites.map((suite) => [suite.title, suite] as const))(
    '%s',
    async (_, { commands, run }) => {
      const copied = new Set<CommandName | undefined>();
      await run((advice = '') => {
        expect(advice.length).toBeLessThanOrEqual(ADVICE_LENGTH_MAX);
        const found = copyFromReceivers(keepKnownCommands(advice));
        for (const command of found) copied.add(findCommandName(command));
        return found;
      });
      expect(copied).toEqual(new Set(commands));
    },
    480_000,
  );
}

export const afterTest = (cleanUp: () => unknown): void => void cleanUps.push(cleanUp);

export function stopAfterTest<Server extends { stop(): unknown }>(server: Server): Server {
  afterTest(() => server.stop());
  return server;
}

/** Returns the advice on a server that fails with this error code. */
export function adviseOnError(code: string, url: string): string | undefined {
  const { protocol, host } = new URL(url);
  return findKnownError({ code } as Failures)?.advice(host, protocol.slice(0, -1), findRuntimeAdvice(['node']));
}

/** Starts a client, types a line into it, and leaves it open. */
export function typeInto([program, ...args]: CommandLine, line: string, env = process.env): TestProcess {
  const client = new TestProcess(program, args, { stdio: 'pipe', env });
  afterTest(() => client.kill());
  client.child.stdin?.write(`${line}\n`);
  return client;
}

/** Pastes a command into a client, and returns all that the client prints, including its errors. */
export async function paste(commandLine: CommandLine, command = '', env = process.env): Promise<string> {
  const client = typeInto(commandLine, command, env);
  client.child.stdin?.end();
  await until(`${commandLine[0]} ends after ${command}`, () => client.hasEnded, WITHIN_MS);
  return client.output;
}

/** Runs a command in a shell, with the standard input that it would have in a script. */
export const pasteIntoShell = (command = '', env = process.env, input = ''): Promise<string> =>
  paste(['sh', '-c', command], input, env);

/** An interactive SQL client waits for the semicolon, so a statement without one counts as an error. */
export function pasteSql(client: CommandLine, statement = ''): Promise<string> {
  expect(statement).toMatch(/;$/);
  return paste(client, statement);
}
