/** Describes a server or queue, and the ways in which its work ends. */

/** Says what the caller sees of an ending. Muster must count it the same way. */
export type Verdict = 'succeeded' | 'refused' | 'failed';

export interface Ending {
  readonly verdict: Verdict;
  /** A part of the name under which Muster counts the work. By default, it is the name of the ending. */
  readonly countedAs?: string;
  /** True if the library tries the work again for ever, so that Muster counts more attempts than the caller has asked for. */
  readonly isRetried?: boolean;
  /** True if the agent cannot see the outcome. Muster must then count it as unknown. */
  readonly isUnseen?: boolean;
}

export interface Subject {
  readonly title: string;
  /** Lists the hooks that must work for this subject to pass. */
  readonly hooks: readonly string[];
  readonly broker?: 'redis' | 'rabbitmq' | 'kafka';
  /** This ES module runs under the preload, and takes work once it has been evaluated. */
  readonly server: string;
  /** This ES module runs without the agent. It defines `ask(ending)`, which resolves with a verdict or rejects. */
  readonly caller: string;
  readonly endings: Readonly<Record<string, Ending>>;
  /** True if the work `killed` ends the server's process. That work is asked for last. */
  readonly dies?: boolean;
}

export const SUCCEEDED: Ending = { verdict: 'succeeded' };
export const REFUSED: Ending = { verdict: 'refused' };
export const FAILED: Ending = { verdict: 'failed' };

/** The caller asks for each ending this many times. */
export const TIMES = 3;

/** `die` lets two heartbeats pass first, so that they would show a success that was counted too early. */
export const PRELUDE = `import { once } from 'node:events'; import { createRequire } from 'node:module';
  import { setTimeout as pause } from 'node:timers/promises';
  const require = createRequire(import.meta.url), HOST = '127.0.0.1', PORT = Number(process.env.PORT);
  const URL_OF_SERVER = 'http://' + HOST + ':' + PORT, { BROKER, UNIQUE } = process.env, TIMES = ${TIMES};
  const BIG = 'tea '.repeat(1000), UNENCODABLE = { cents: 1n }, never = () => new Promise(() => {});
  const bug = () => { throw new TypeError('no price'); };
  const die = () => pause(2500).then(() => process.kill(process.pid, 'SIGKILL')).then(never);`;
