/** Keeps the bodies of answers for the readers of GraphQL and tRPC, whose errors the status of an answer may hide. */
import type { ServerResponse } from 'node:http';
import { before, oncePerClass } from '../hooks/guards.js';
import { type Exchange, exchanges } from './exchange.js';
import { beginGraphqlBody } from './graphql.js';
import { OperationCounter } from './operations.js';
import { TrpcAnswer } from './trpc.js';

/** Takes a response, and wraps the methods of its class once. */
export const observeAnswers = oncePerClass((prototype) => {
  for (const method of ['write', 'end']) before(prototype, method, keep);
  // `writeHead` claims the operations, because middleware that compresses an answer delays the other two methods.
  before(prototype, 'writeHead', ({ req }: ServerResponse, args) => {
    const exchange = exchanges.get(req);
    if (exchange === undefined) return;
    exchange.headersOfWriteHead = args.at(-1);
    if (exchange.mayBeGraphql) claimOperations(exchange);
  });
});

function claimOperations(exchange: Exchange): void {
  if (exchange.operations !== undefined) return;
  exchange.operations = OperationCounter.current?.claim()?.slice();
  exchange.hasClaimedOperations = exchange.operations !== undefined;
}

function keep({ req }: ServerResponse, { 0: piece }: unknown[]): void {
  const exchange = exchanges.get(req);
  if (exchange === undefined) return;
  if (exchange.trpc === undefined) exchange.trpc = TrpcAnswer.begin(exchange);
  if (exchange.trpc === null && !exchange.mayBeGraphql) return;
  const body = ArrayBuffer.isView(piece) ? Buffer.from(piece.buffer, piece.byteOffset, piece.byteLength) : piece;
  if (typeof body !== 'string' && !Buffer.isBuffer(body)) return;
  exchange.trpc?.add(body);
  if (!exchange.mayBeGraphql) return;
  claimOperations(exchange);
  if (exchange.graphqlBody === undefined) exchange.graphqlBody = beginGraphqlBody(exchange);
  exchange.graphqlBody?.add(body);
}
