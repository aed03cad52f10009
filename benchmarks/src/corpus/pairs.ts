/** Every application with every fault that applies to it. */
import { ARCHIVE } from './applications/archive.js';
import { DIRECTUS } from './applications/directus.js';
import { FLEET } from './applications/fleet.js';
import { GHOST } from './applications/ghost.js';
import { MANIFEST } from './applications/manifest.js';
import { MARKET, MARKET_ON_NODE_22 } from './applications/market.js';
import { MIXED } from './applications/mixed.js';
import { NEST } from './applications/nest.js';
import { NEXT } from './applications/next.js';
import { NOCODB } from './applications/nocodb.js';
import { PARSE } from './applications/parse.js';
import { POSTGRAPHILE } from './applications/postgraphile.js';
import { SAGA } from './applications/saga.js';
import { SHOP, SHOP_OF_ONE } from './applications/shop.js';
import { STRAPI } from './applications/strapi.js';
import { UNLEASH } from './applications/unleash.js';
import { VENDURE } from './applications/vendure.js';
import type { Application } from './deploy/application.js';
import { HARMLESS_EVENTS } from './faults/harmless.js';
import { FLEET_FAULTS } from './faults/of-fleet.js';
import { GHOST_FAULTS } from './faults/of-ghost.js';
import { MANIFEST_FAULTS } from './faults/of-manifest.js';
import { MARKET_FAULTS } from './faults/of-market.js';
import { MIXED_FAULTS } from './faults/of-mixed.js';
import { NOCODB_FAULTS } from './faults/of-nocodb.js';
import { PARSE_FAULTS } from './faults/of-parse.js';
import { POSTGRAPHILE_FAULTS } from './faults/of-postgraphile.js';
import { PROGRAM_FAULTS } from './faults/of-programs.js';
import { SAGA_RECORD_FAULTS } from './faults/of-saga-records.js';
import { SAGA_FAULTS } from './faults/of-saga.js';
import { SERVER_FAULTS } from './faults/of-servers.js';
import { STRAPI_FAULTS } from './faults/of-strapi.js';
import { PORTABLE_FAULTS } from './faults/portable.js';
import { SLOWDOWNS } from './faults/slowdowns.js';
import type { Fault, Faults } from './play/fault.js';

export interface Pair {
  /** `APPLICATION/FAULT`. */
  readonly name: string;
  readonly application: Application;
  readonly fault: Fault;
}

export const APPLICATIONS = [
  UNLEASH,
  VENDURE,
  DIRECTUS,
  STRAPI,
  PARSE,
  GHOST,
  POSTGRAPHILE,
  NOCODB,
  MANIFEST,
  NEXT,
  ...NEST,
  SAGA,
  SHOP_OF_ONE,
  SHOP,
  MARKET,
  MARKET_ON_NODE_22,
  ARCHIVE,
  FLEET,
  MIXED,
];
const FAULTS: Faults = {
  ...PORTABLE_FAULTS,
  ...SERVER_FAULTS,
  ...PROGRAM_FAULTS,
  ...SLOWDOWNS,
  ...MARKET_FAULTS,
  ...HARMLESS_EVENTS,
};

/** By fault, so that the pairs which run side by side are of different applications. */
const GENERAL: readonly Pair[] = Object.entries(FAULTS).flatMap(([name, faultOf]) =>
  APPLICATIONS.filter(({ only }) => only?.includes(name) ?? true).flatMap((application) => {
    const fault = faultOf(application, name);
    return fault ? [{ name: `${application.name}/${name}`, application, fault }] : [];
  }),
);

const pairsOf = (application: Application, own: Readonly<Record<string, Fault>>): Pair[] =>
  Object.entries(own).map(([name, fault]) => ({ name: `${application.name}/${name}`, application, fault }));

export const PAIRS: readonly Pair[] = [
  ...GENERAL,
  ...pairsOf(STRAPI, STRAPI_FAULTS),
  ...pairsOf(PARSE, PARSE_FAULTS),
  ...pairsOf(GHOST, GHOST_FAULTS),
  ...pairsOf(POSTGRAPHILE, POSTGRAPHILE_FAULTS),
  ...pairsOf(NOCODB, NOCODB_FAULTS),
  ...pairsOf(MANIFEST, MANIFEST_FAULTS),
  ...pairsOf(SAGA, { ...SAGA_FAULTS, ...SAGA_RECORD_FAULTS }),
  ...pairsOf(FLEET, FLEET_FAULTS),
  ...pairsOf(MIXED, MIXED_FAULTS),
];

/** Each application, and each kind of fault. */
export const QUICK = [
  'unleash/database-frozen',
  'unleash/rolling-restart',
  'vendure/password-changed',
  'vendure/smtp-535',
  'next/column-missing',
  'next/database-slow',
  'nest-rabbitmq/worker-hangs',
  'nest-kafka/database-stopped',
  'nest-redis/handler-throws',
  'nest-nats/broker-stopped',
  'nest-tcp/service-killed',
  'shop-1/table-locked',
  'shop-2/route-fails',
];

/** Each name is that of a pair, an application or a fault, or is `slowdowns`. None means all. */
export function pairsNamed(names: readonly string[]): Pair[] {
  const isNamed = (pair: Pair, name: string): boolean =>
    [pair.name, ...pair.name.split('/')].includes(name) || (name === 'slowdowns' && pair.fault.hasPeer === true);
  const unknown = names.find((name) => !PAIRS.some((pair) => isNamed(pair, name)));
  if (unknown !== undefined) throw new Error(`There is no pair, application or fault ${unknown}; --list shows them.`);
  return PAIRS.filter((pair) => names.length === 0 || names.some((name) => isNamed(pair, name)));
}
