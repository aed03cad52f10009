/** A fault or a harmless event, as data. It is written once, for every application that has the part which it breaks. */
import type { Application } from '../deploy/application.js';
import type { Deployment, Repair } from '../deploy/deployment.js';
import type { LocalDeployment, Needs } from '../deploy/local-deployment.js';
import type { Harm } from '../score/harm.js';
import type { Cause } from '../score/cause.js';
import type { Traffic } from './traffic.js';
import type { Watch } from './watch.js';

/** A running application with its customers, and the Muster that watches it. */
export interface Testbed<On extends Deployment = LocalDeployment> {
  readonly application: Application;
  readonly deployment: On;
  readonly traffic: Traffic;
  readonly watch: Watch;
}

/** A `Fault<Deployment>` also works on Kubernetes. */
export interface Fault<On extends Deployment = LocalDeployment> {
  /** Null: it is harmless, and every message is a false alarm. */
  readonly cause: Cause | null;
  /** One of these shows that it has taken hold. None: the application must go on working. */
  readonly harms: readonly Harm[];
  readonly needs?: Needs;
  /** Of ordinary traffic before it, and of the fault itself, where the usual times are too short. */
  readonly warmUpSeconds?: number;
  readonly seconds?: number;
  /** In place of the application's. */
  readonly customers?: Partial<Pick<Application, 'requestsPerSecond' | 'request'>>;
  readonly programs?: Application['programs'];
  /** The keys of parties that are no service of the application, such as jobs. */
  readonly keys?: Readonly<Record<string, readonly string[]>>;
  /** Something else is wrong from the start, so no message before the fault is a false alarm. */
  readonly isNeverCalm?: boolean;
  /** Where the cause is one member, it is the first of this program. */
  readonly program?: string;
  /** Muster is given the application's Kafka, without which it knows no lag. */
  readonly watchesKafka?: boolean;
  /** Prometheus runs beside it, with rules for latency. */
  readonly hasPeer?: boolean;
  /** What leads up to it. Messages during that time are not judged. */
  readonly prepare?: (testbed: Testbed<On>) => Promise<unknown>;
  readonly inject: (testbed: Testbed<On>) => Repair | Promise<Repair>;
}

/** By name. Each gives nothing for an application that lacks its part. */
export type Faults<On extends Deployment = LocalDeployment> = Readonly<
  Record<string, (application: Application, name: string) => Fault<On> | undefined | false | ''>
>;
