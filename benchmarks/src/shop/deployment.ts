/** What the failures need of a running shop, whether it is processes on this machine or pods. */
export type Env = Readonly<Record<string, string>>;
export type Repair = () => unknown;

export const SERVICES = ['catalog', 'orders', 'mailer', 'web'];

export interface ShopDeployment {
  /** Starts two instances of each service. */
  start(): Promise<void>;
  /** The instances that should be running now. */
  nodeIds(): Promise<string[]>;
  webUrls(): string[];
  /** Resolves with the number of rows. */
  query(sql: string): Promise<number>;
  freezePostgres(): Promise<Repair>;
  stopPostgres(): Promise<Repair>;
  killKafka(): Promise<Repair>;
  /** All instances, which stay away until the repair. */
  kill(service: string): Promise<Repair>;
  /** Begins to roll out version 1.1.0, which has this bug. The repair rolls it back. */
  release(service: string, bug: string): Promise<Repair>;
  /** Restarts all instances with these variables. */
  configure(service: string, env: Env): Promise<unknown>;
}

export const releaseWith = (bug: string): Env => ({ BUG: bug, MUSTER_SERVICE_VERSION: '1.1.0' });
