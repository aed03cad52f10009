import { confluent } from './confluent.js';
import { connections } from './connections.js';
import { endings } from './endings.js';
import { express } from './express.js';
import { fastify } from './fastify.js';
import { files } from './files.js';
import { graphql } from './graphql.js';
import { grpc } from './grpc.js';
import { http } from './http.js';
import { ioredis } from './ioredis.js';
import { kafkajs } from './kafkajs.js';
import { koa } from './koa.js';
import { loggers } from './loggers.js';
import { nest } from './nest.js';
import { pg } from './pg.js';
import { platformatic } from './platformatic.js';
import { pools } from './pools.js';
import { runtime } from './runtime.js';
import { signals } from './signals.js';
import { sockets } from './sockets.js';
import { stalls } from './stalls.js';
import { strain } from './strain.js';
import { trpc } from './trpc.js';
import type { Row } from './row.js';

/** Prefixes each title with its subject. One flat list lets rows of different subjects run at the same time. */
export const rowsOf = (subjects: Readonly<Record<string, readonly Row[]>>): Row[] =>
  Object.entries(subjects).flatMap(([subject, rows]) =>
    rows.map((row) => ({ ...row, title: `${subject}: ${row.title}` })),
  );

/** Lists the rows whose libraries the workspace has. The rows that wait longest come first. */
export const ROWS = rowsOf({
  stalls,
  strain,
  kafkajs,
  platformatic,
  confluent,
  signals,
  endings,
  runtime,
  http,
  connections,
  graphql,
  trpc,
  sockets,
  express,
  fastify,
  koa,
  loggers,
  files,
  nest,
  grpc,
  pg,
  pools,
  ioredis,
});
