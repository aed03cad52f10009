/** The processes of a case, and the supervisor that starts them. It knows nothing of Muster. */
import type { VirtualClock } from '@muster/testing';
import { Process, type ProcessPlan, type Surroundings } from './process.js';
import type { Request, ServicePlan } from './types.js';

/** The places of one service's processes. A new process follows the template. */
export interface Deployment {
  template: Pick<ProcessPlan, 'service' | 'environment' | 'limit'>;
  /** Null while a place is scaled away. */
  readonly places: (Process | null)[];
}

export const CALLER_ZONE = 'near';
const RESTART_MS = 3000;

export class Fleet implements Surroundings {
  readonly processes: Process[] = [];
  readonly subject: Deployment;
  readonly bystander: Deployment;
  /** How many processes each request has stalled or crashed. */
  readonly harmed = new Map<Request, number>();
  private readonly byAddress = new Map<string, Process>();
  private readonly listeners: ((process: Process) => void)[] = [];

  constructor(
    readonly clock: VirtualClock,
    [subject, bystander]: readonly [ServicePlan, ServicePlan],
    private readonly isZoned: boolean,
  ) {
    this.subject = this.deploy(subject);
    this.bystander = this.deploy(bystander);
  }

  listen(onChange: (process: Process) => void): void {
    this.listeners.push(onChange);
  }

  /** The process that accepts connections at an address. */
  listenerAt(address: string): Process | null {
    const process = this.byAddress.get(address);
    return process?.isListening === true ? process : null;
  }

  /** Starts a process for a place, and returns the one that had it. */
  fill(deployment: Deployment, place: number, differences: Partial<ProcessPlan> = {}): Process | null {
    const before = deployment.places[place] ?? null;
    const zone = this.isZoned && place > 0 ? 'far' : CALLER_ZONE;
    deployment.places[place] = this.start({ ...deployment.template, zone, version: `${place % 2}`, ...differences });
    return before;
  }

  start(plan: Omit<ProcessPlan, 'nodeId' | 'address'> & Partial<ProcessPlan>): Process {
    const number = this.processes.length + 1;
    const named = { nodeId: `${plan.service}-${number}`, address: `10.0.0.${number}:3000`, ...plan };
    const process = new Process(named, number, this);
    this.processes.push(process);
    if (plan.isUnreachable !== true) this.byAddress.set(named.address, process);
    this.onChange(process);
    return process;
  }

  onChange(process: Process): void {
    for (const listener of this.listeners) listener(process);
    if (process.state === 'dead') this.clock.after(RESTART_MS, () => this.restart(process));
  }

  onHarm(request: Request): void {
    this.harmed.set(request, (this.harmed.get(request) ?? 0) + 1);
  }

  private restart(process: Process): void {
    for (const deployment of [this.subject, this.bystander]) {
      const place = deployment.places.indexOf(process);
      if (place !== -1) this.fill(deployment, place, process.plan);
    }
  }

  private deploy({ name: service, environment, limit, memberCount }: ServicePlan): Deployment {
    const deployment: Deployment = { template: { service, environment, limit }, places: [] };
    for (let place = 0; place < memberCount; place++) this.fill(deployment, place);
    return deployment;
  }
}
