/** The injected faults, and the correct causes for each. */
import type { FailureClass, Problem } from '@muster/contracts';
import { type Database, type Fleet, placeOf, refused, type Result, type Service, targetOf } from './fleet.js';

export interface Fault {
  /** The services and databases that it breaks. */
  readonly parts: readonly (Service | Database)[];
  /** The problem keys under which the fault may be reported. */
  readonly keys: readonly string[];
  readonly isCause: (problem: Problem) => boolean;
  readonly set: (isOn: boolean) => void;
}

const HANGS = { ms: 60_000 };
const keyOf = (part: Service | Database): string =>
  'url' in part ? `dependency/${placeOf(part.url)}` : `service/${part.name}`;
const observed = ({ services }: Fleet): Service[] => services.filter(({ agent }) => agent === 'new');

/** Calls that somebody counts, to a member or a database. */
const edgesOf = (fleet: Fleet): (readonly [Service, Service | Database])[] =>
  observed(fleet)
    .flatMap((from) => from.routes.flatMap(({ calls }) => calls.map((call) => [from, targetOf(call)] as const)))
    .filter(([, to]) => 'url' in to || to.agent !== 'none');

const of = (part: Service | Database, set: Fault['set']): Fault => ({
  parts: [part],
  keys: [keyOf(part)],
  isCause: ({ key, cause }) => key === keyOf(part) && cause?.kind !== 'connection',
  set,
});

function ofDatabase(fleet: Fleet, faultOf: (url: string) => Database['fault']): Fault | null {
  const used = edgesOf(fleet).flatMap(([, to]) => ('url' in to ? to : []));
  const database = used.length === 0 ? null : fleet.pick(used);
  return database && of(database, (isOn) => (database.fault = isOn ? faultOf(database.url) : undefined));
}

function ofService(fleet: Fleet, fault: NonNullable<Service['fault']>): Fault {
  const service = fleet.pick(observed(fleet));
  return of(service, (isOn) => (service.fault = isOn ? fault : undefined));
}

const throws = (failureClass: FailureClass, error: string): Result => ({
  ms: 1,
  failure: { class: failureClass, code: '500', error },
});

/** Null where the fleet has nothing of that kind. */
export const FAULTS: Readonly<Record<string, (fleet: Fleet) => Fault | null>> = {
  'a database stops': (fleet) => ofDatabase(fleet, refused),
  'a database hangs': (fleet) => ofDatabase(fleet, () => HANGS),
  'a route has a bug': (fleet) =>
    ofService(fleet, ({ name }) => (name.endsWith('0') ? throws('bug', 'TypeError: x is undefined') : undefined)),
  'a service fails half its requests': (fleet) =>
    ofService(fleet, () => (fleet.random.chance(0.5) ? throws('other', 'Error: the key has expired') : undefined)),
  'one member fails': (fleet) =>
    ofService(fleet, ({ service }, process) =>
      process === service.processes[0] ? throws('disk', 'Error: ENOSPC') : undefined,
    ),
  'a service hangs': (fleet) => ofService(fleet, () => HANGS),
  'a service is killed'(fleet) {
    const service = fleet.pick(fleet.services.filter(({ agent }) => agent !== 'none'));
    return of(service, (isOn) => service.processes.forEach((process) => (process.isServing = !isOn)));
  },
  'a connection is cut'(fleet) {
    const edges = edgesOf(fleet);
    if (edges.length === 0) return null;
    const [from, to] = fleet.pick(edges);
    const name = 'url' in to ? placeOf(to.url) : to.name;
    // With only one caller, a failed database cannot be distinguished from a failed connection to it.
    const isOnly = 'url' in to && edges.every(([other, target]) => target !== to || other === from);
    return {
      parts: [from, to],
      keys: [keyOf('url' in to ? to : from)],
      isCause: ({ cause }) =>
        cause !== undefined && cause.name.endsWith(` ${name}`) && (isOnly || cause.name.includes(` ${from.name} to `)),
      set: (isOn) => void from.cutOff[isOn ? 'add' : 'delete'](to),
    };
  },
  'a host is lost'(fleet) {
    const host = fleet.pick(fleet.pick(observed(fleet)).processes).record.tags['host'];
    const processesOf = ({ processes }: Service) => processes.filter(({ record }) => record.tags['host'] === host);
    const parts = fleet.services.filter((service) => service.agent !== 'none' && processesOf(service).length > 0);
    if (parts.length < 2) return null;
    return {
      parts,
      keys: [`host/${host}`],
      isCause: ({ key }) => key === `host/${host}`,
      set: (isOn) => parts.flatMap(processesOf).forEach((one) => (one.isServing = !isOn)),
    };
  },
};

export const FAULT_KINDS: readonly string[] = Object.keys(FAULTS);
