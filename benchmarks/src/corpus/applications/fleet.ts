/** Services as they run in production: with an address each, and behind names, virtual IPs and proxies. */
import { type Application, inTurn, type Program } from '../deploy/application.js';

/** Requests a second, by `/SERVICE/WORK`. */
export type Rates = Readonly<Record<string, number>>;

const USUAL: Rates = { '/orders/items': 2, '/inventory/items': 1.4 };
const INSTANCES: Readonly<Record<string, number>> = { orders: 2, inventory: 2, stock: 2 };
const ROUND_SECONDS = 10;

/** The usual requests and these, with the programs that they need. */
export function fleetWith(more: Rates): Pick<Application, 'programs' | 'requestsPerSecond' | 'request'> {
  const rates = Object.entries({ ...USUAL, ...more }).filter(([, rate]) => rate > 0);
  const paths = rates.map(([path]) => path);
  const round = rates
    .flatMap(([path, rate]) =>
      Array.from({ length: Math.round(rate * ROUND_SECONDS) }, (_, at) => ({ path, second: (at + 0.5) / rate })),
    )
    .toSorted((one, other) => one.second - other.second);
  const services = [...Map.groupBy(paths, (path) => path.split('/')[1]!)].map(([name, own]): Program => ({
    // `quotes` is in Python, and calls `rates`.
    name: name === 'quotes' ? 'rates' : name,
    args: ['service.cjs', ...own.map((path) => path.slice(name.length + 1))],
    instances: INSTANCES[name],
  }));
  return {
    programs: [...services, { name: 'web', args: ['web.cjs', ...paths] }],
    requestsPerSecond: round.length / ROUND_SECONDS,
    request: (at) => ({ path: inTurn(at, round).path }),
  };
}

/** No general fault fits it. Its own are in `faults/of-fleet.ts`. */
export const FLEET: Application = {
  ...fleetWith({}),
  name: 'fleet',
  source: 'benchmarks/applications/fleet',
  instances: 1,
  env: { NODE_ENV: 'production' },
  database: 'postgres',
  web: 'web',
  hasNoJobs: true,
  only: [],
  badRequests: [],
};
