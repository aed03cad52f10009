/** Runs the rows of GraphQL servers, NestJS's gateways and tRPC 10, with and without contexts, which Node 22 lacks. */
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { NODE, packedPreload } from '../../testing/preloaded.js';
import { installed } from '../contract/packages.js';
import { testRows } from './compare.js';
import { apollo, type Format, grafast, mercurius, nestGraphql, plainGraphql, yoga } from './rows/graphql-servers.js';
import type { Row } from './rows/row.js';
import { nestGateway, plainSocketIo } from './rows/sockets.js';
import { trpcCalls } from './rows/trpc.js';

const FORMATS: readonly Format[] = ['cjs', 'mjs'];
const COMMON =
  'express@5.3.0 reflect-metadata@0.2.2 rxjs@7.8.2 socket.io-client@4.8.4 @apollo/server@5.5.5 @as-integrations/express5@1.1.2';
const nest = (version: string): string =>
  ['core', 'common', 'platform-express', 'websockets', 'platform-socket.io']
    .map((name) => `@nestjs/${name}@${version}`)
    .join(' ');

const SETS: readonly { title: string; packages: string; rows: (format: Format) => Row[] }[] = [
  {
    title: 'graphql 16, Yoga 5, NestJS 11 and tRPC 10',
    packages: `${nest('11.2.16')} graphql@16.16.0 graphql-yoga@5.24.6 fastify@5.12.10 mercurius@16.14.3 grafast@1.1.3 grafserv@1.0.2
      graphile-config@1.1.3 @nestjs/graphql@13.4.5 @nestjs/apollo@13.4.5 @trpc/server@10.45.4`,
    rows: (format) => [
      ...[apollo, yoga, mercurius, grafast, nestGraphql, nestGateway].map((row) => row(format)),
      trpcCalls(format, 10),
    ],
  },
  {
    title: 'graphql 17, Yoga 6 and NestJS 12',
    packages: `${nest('12.8.0')} graphql@17.2.0 graphql-yoga@6.2.0 @nestjs/graphql@14.2.2 @nestjs/apollo@14.2.2`,
    rows: (format) => [
      plainGraphql(format),
      yoga(format),
      ...(format === 'mjs' ? [nestGraphql(format), nestGateway(format), plainSocketIo] : []),
    ],
  },
];

const preload = packedPreload();

describe.each(SETS)('with $title', ({ packages, rows }) => {
  const home = mkdtempSync(join(tmpdir(), 'muster-operations-'));
  beforeAll(async () => symlinkSync(await installed(`${COMMON} ${packages}`.split(/\s+/)), join(home, 'node_modules')));
  afterAll(() => rmSync(home, { recursive: true }));
  const all = FORMATS.flatMap(rows);
  const withoutContexts = all.map((row) => ({
    ...row,
    title: `without contexts, ${row.title}`,
    env: { ...row.env, MUSTER_DISABLE_HOOKS: 'context' },
  }));
  testRows([...all, ...withoutContexts], { node: NODE, preload, home });
});
