/** An application of the corpus, as data: its parts, how it starts, and what its customers ask. */
import type { Env } from './deployment.js';

export type SqlKind = 'postgres' | 'mariadb';
export type DatabaseKind = SqlKind | 'mongodb';
export type BrokerKind = 'kafka' | 'rabbitmq' | 'redis' | 'nats';

export interface Program {
  readonly name: string;
  /** Its name in Muster, if that differs. */
  readonly service?: string;
  /** In place of the application's. */
  readonly instances?: number;
  /** A command that runs Node. */
  readonly before?: readonly string[];
  /** Arguments for Node. As in Kubernetes, `$(NAME)` stands for that variable of the instance. */
  readonly args: readonly string[];
  readonly env?: Env;
  /** What it prints when it has started. Absent: it then answers HTTP. */
  readonly ready?: string;
}

export interface Request {
  /** `$(name)` stands for that header of all requests, such as an id that `seed` has learnt. */
  readonly path: string;
  /** By default POST with a body, else GET. */
  readonly method?: string;
  /** Any other object than a form is sent as JSON. */
  readonly body?: object | string;
  /** Beside those that all requests have. */
  readonly headers?: Env;
  /** What a good answer contains, where failures come with the status 200. */
  readonly answer?: string;
  /** What only a bad answer contains, where a part of an answer can fail. */
  readonly errorMark?: string;
  /** Where all requests share one path, as in GraphQL, each operation counts as a route of its own. */
  readonly operation?: string;
  /** Any answer will do, such as for a customer's mistake. */
  readonly mayFail?: boolean;
  readonly timeoutMs?: number;
}

export interface Answer {
  readonly headers: Headers;
  readonly text: string;
}

/** Rejects unless the answer is good. `onTry` gets each instance that is asked. */
export type Send = (request: Request, headers?: Env, onTry?: (url: string) => void) => Promise<Answer>;

export interface Application {
  readonly name: string;
  /** The folder of its `package.json`, relative to the repository. */
  readonly source: string;
  /** In the order in which they start. */
  readonly programs: readonly Program[];
  /** Of each program. */
  readonly instances: number;
  readonly env?: Env;
  /** The Node of its programs, relative to its folder. Absent: the one that runs the corpus. */
  readonly node?: string;
  /** Arguments for Node, of a script that runs before the programs. */
  readonly setup?: readonly string[];

  readonly database: DatabaseKind;
  /** A table and a column that requests read, and the program that does so. */
  readonly table?: { readonly name: string; readonly column: string; readonly reader: string };
  /** A table that `web` reads only after it has sent the status. */
  readonly streamedTable?: string;
  /** A request makes one or two queries. */
  readonly hasFewQueries?: boolean;
  readonly broker?: BrokerKind;
  /** A third party that it calls. */
  readonly provider?: 'api' | 'mail';
  /** It stores files in an S3 bucket at `BUCKET_URL`. */
  readonly hasBucket?: boolean;
  /** `web` answers 503 while it starts, so a new instance gets no requests while an older one is ready. */
  readonly listensEarly?: boolean;
  /** `web` stores uploads in `DATA_FOLDER`. */
  readonly hasUploads?: boolean;
  /** With `METRICS`, its programs serve the durations of their requests to Prometheus. */
  readonly hasMetrics?: boolean;
  /** The program that takes the customers' requests. */
  readonly web: string;
  /** The customers reach `web` through Muster's gateway. */
  readonly isBehindGateway?: boolean;
  /** A program for which `web` waits. */
  readonly backend?: string;
  /** A program for which no request waits. */
  readonly worker?: string;
  /** For each fault that needs a bug in the code, or is fitted to one application, the program that has it. */
  readonly bugs?: Readonly<Record<string, string>>;
  /** A query with one row for each job that is done. Absent: the calls that the provider accepts count. */
  readonly jobsDone?: string;
  /** A query with one row for each job that has waited for over a minute. */
  readonly jobsOverdue?: string;
  /** Nothing is left to do once a request is answered, or nothing that anybody waits for. */
  readonly hasNoJobs?: boolean;
  /** It plays only these faults, as a variant of another application does. */
  readonly only?: readonly string[];

  /** Creates the data through the API. Resolves with the headers for all requests. */
  readonly seed?: (send: Send, providerUrl?: string) => Promise<Env>;
  readonly requestsPerSecond: number;
  /** Customers arrive at random times, and each makes so many requests with pauses. Absent: the rate is steady. */
  readonly visitLength?: number;
  /** The ordinary request with this number. */
  readonly request: (at: number) => Request;
  readonly badRequests: readonly Request[];
}

/** For a fault that fits no application but those that list it. */
export const asksFor = ({ only }: Application, fault: string): boolean => only?.includes(fault) === true;

export const inTurn = <T>(at: number, all: readonly T[]): T => all[at % all.length]!;
