import type { Beat } from '@muster/contracts';

/** What the test does to a program that is ready. */
export type Step =
  /** Such as `GET /items`. The answer is compared. */
  | { readonly request: string; readonly body?: string }
  | { readonly signal: NodeJS.Signals }
  /** Waits for a text on stdout. */
  | { readonly output: string }
  /** Waits for such a heartbeat, in the preloaded run only. With `isAfterward`, those before this step do not count. */
  | { readonly beat: (beat: Beat) => unknown; readonly isAfterward?: true };

export interface Row {
  readonly title: string;
  /** The names that `kit.cjs` exports are in scope. */
  readonly source: string;
  /** The file of `source`. Default: `main.cjs`. */
  readonly main?: string;
  readonly files?: Readonly<Record<string, string>>;
  /** The arguments of `node` before the file. */
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** The variable that names the real server which the program uses. */
  readonly server?: 'DATABASE_URL' | 'REDIS_URL' | 'KAFKA_BROKERS';
  /** The variable that names the folder of a package which the workspace does not have. */
  readonly library?: 'CONFLUENT_KAFKA';
  /** The oldest Node on which its library runs. Default: any. */
  readonly nodeMajorMin?: number;
  /** What proves that the preload was at work. Default: `joins`. A program that `reports-failed-start` is never ready. */
  readonly agent?: 'joins' | 'cannot-join' | 'reports-failed-start';
  /** A part of the preload's first line. */
  readonly startLine?: string;
  /** Under the permission model: the program may read its folder and the preload, and nothing else. */
  readonly readsOnlyItsFiles?: true;
  /** How many files Node has written to that folder when the process has ended. */
  readonly writes?: { readonly folder: string; readonly count: number };
  readonly steps?: readonly Step[];
  /** What the run without the preload must show, so that two equal failures do not pass. */
  readonly bare: {
    /** Exit code or signal. Default: 0. */
    readonly end?: number | `SIG${string}`;
    /** The status of each answer, or 0 if the connection closed without one. Default: none. */
    readonly statuses?: readonly number[];
    readonly stdout?: string | RegExp;
    /** Default: it is empty. */
    readonly stderr?: string | RegExp;
  };
}

/** Makes values that throw when anybody looks at them. Name `stack` first, because Node 20 reads the others for it. */
export const UNREADABLE = `const refuse = () => { throw new Error('do not look'); };
  const withGetters = (...names) => Object.defineProperties(new RangeError('sold out'), Object.fromEntries(names.map((name) => [name, { get: refuse }])));
  const withTraps = () => new Proxy(new RangeError('sold out'), Object.fromEntries(Object.getOwnPropertyNames(Reflect).map((trap) => [trap, refuse])));
  const revoked = () => { const { proxy, revoke } = Proxy.revocable({}, {}); revoke(); return proxy; };`;

export const gets = (...paths: string[]): Step[] => paths.map((path) => ({ request: `GET ${path}` }));
