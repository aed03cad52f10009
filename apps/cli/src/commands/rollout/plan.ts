/** Which processes are restarted, in which order, and what stands still meanwhile. Pure. */

/** A process that can be stopped and started by itself. */
export interface Process {
  readonly name: string;
  readonly service: string;
  readonly isRunning: boolean;
}

export interface Step {
  readonly process: Process;
  /** No other process can do its work while it restarts. */
  readonly isAlone: boolean;
}

export interface Plan {
  readonly steps: readonly Step[];
  /** Selected processes that are not running. */
  readonly idle: readonly Process[];
  /** Names that neither a process nor a service has. */
  readonly unknown: readonly string[];
}

export interface PlanFacts {
  readonly processes: readonly Process[];
  /** The requested services and processes. Empty selects all but the bus. */
  readonly names: readonly string[];
  /** The leader, which restarts after the other coordinators. */
  readonly leader: string | null;
}

/** Coordinators go early, to read new formats before others write them. Gateways go last, after their backends. */
const FIRST = ['bus', 'coordinator'];
const LAST = 'gateway';
/** Restarted only when it is named: every member uses it. */
const ONLY_BY_NAME = 'bus';

export function planRollout({ processes, names, leader }: PlanFacts): Plan {
  const isMeant = ({ name, service }: Process): boolean =>
    names.length === 0 ? service !== ONLY_BY_NAME : names.includes(name) || names.includes(service);
  const meant = processes.filter(isMeant);
  const services = [...new Set(processes.map(({ service }) => service))].filter((one) => one !== LAST);
  const order = [...FIRST, ...services.filter((one) => !FIRST.includes(one)), LAST];
  const rank = ({ name, service }: Process): number => order.indexOf(service) + (name === leader ? 0.5 : 0);
  // Two coordinators have a majority only together.
  const isAlone = ({ service }: Process): boolean => {
    const all = processes.filter((one) => one.service === service);
    return service === 'coordinator' ? all.length < 3 : all.filter(({ isRunning }) => isRunning).length < 2;
  };
  return {
    steps: meant
      .filter(({ isRunning }) => isRunning)
      .toSorted((one, other) => rank(one) - rank(other))
      .map((process) => ({ process, isAlone: isAlone(process) })),
    idle: meant.filter(({ isRunning }) => !isRunning),
    unknown: names.filter((name) => !processes.some((one) => one.name === name || one.service === name)),
  };
}

/** What is not done while the only process of a service restarts. */
export function whatPauses(service: string): string {
  switch (service) {
    case 'bus':
      return 'log records wait where they are';
    case 'coordinator':
      return 'no change of membership is decided';
    case 'producer':
      return 'no log records are taken in';
    case 'consumer':
      return 'log records wait on the bus, and cannot be searched';
    case 'gateway':
      return 'its address does not answer';
    default:
      return 'requests to it wait or fail';
  }
}

/** The shortest list of names for these processes. A service name replaces a complete set of its processes. */
export function namesFor(left: readonly Process[], all: readonly Process[]): string[] {
  const isWhole = (service: string): boolean =>
    all.every((one) => one.service !== service || !one.isRunning || left.includes(one));
  return [...new Set(left.map(({ name, service }) => (isWhole(service) ? service : name)))];
}
