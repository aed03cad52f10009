/** What faults need of a running application, whether it is processes on this machine or pods. */
export type Env = Readonly<Record<string, string>>;
export type Repair = () => unknown;

export interface Deployment {
  start(): Promise<void>;
  /** The instances that should be running now. */
  nodeIds(): Promise<string[]>;
  /** The instances that take the customers' requests. */
  webUrls(): string[];
  /** As the administrator. Resolves with the number of rows. */
  query(sql: string): Promise<number>;
  freezeDatabase(): Promise<Repair>;
  stopDatabase(): Promise<Repair>;
  stopBroker(): Promise<Repair>;
  /** All instances, which stay away until the repair. */
  kill(program: string): Promise<Repair>;
  /** Begins to roll out version 1.1.0, which has this bug. The repair rolls it back. */
  release(program: string, bug: string): Promise<Repair>;
  /** Restarts all instances with these variables. */
  configure(program: string, env: Env): Promise<unknown>;
}

/** Replaces each `$(NAME)` by that variable, as Kubernetes does. */
export const expandVariables = (text: string, env: Env): string =>
  text.replaceAll(/\$\(([\w-]+)\)/g, (whole, name: string) => env[name] ?? whole);

export const releaseWith = (bug: string): Env => ({ BUG: bug, MUSTER_SERVICE_VERSION: '1.1.0' });
