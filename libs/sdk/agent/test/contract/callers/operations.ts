/** Servers of GraphQL and tRPC, whose answers have a good status although their work has failed. */
import { ENCODINGS } from './http.js';
import { type Ending, FAILED, REFUSED, type Subject, SUCCEEDED } from './subject.js';

/** Each answer is long enough to be compressed. `nested` fails below a root field that has a value. */
const SCHEMA = `import { buildSchema, GraphQLError } from 'graphql';
  const schema = buildSchema(\`scalar Raw directive @defer(if: Boolean! = true, label: String) on INLINE_FRAGMENT
    type Item { name: String price: Int raw: Raw }
    type Query { \${'result refusal thrown nested late misfit unencodable limit killed'.replaceAll(/\\w+/g, '$&: Item')} padding: String }\`
    .replace(process.env.DEFER ? '' : /directive .*/, ''));
  const resolvers = {
    padding: () => BIG, result: async () => ({}), thrown: async () => bug(), killed: die,
    refusal: () => { throw new GraphQLError('sign in'); },
    nested: () => ({ isBroken: true }), late: () => ({ isBroken: true }), misfit: () => ({ cents: 2 ** 40 }),
    unencodable: () => ({ raw: UNENCODABLE }),
    limit: () => pause(60_000, {}, { signal: AbortSignal.timeout(100) }),
  };
  for (const [name, resolve] of Object.entries(resolvers)) schema.getQueryType().getFields()[name].resolve = resolve;
  schema.getType('Item').getFields().price.resolve = async ({ isBroken, cents = 1 }) => isBroken ? pause(50).then(bug) : cents;`;
const DEFERRING = `process.env.DEFER = 'yes'; ${SCHEMA}`;
const EXPRESS = `import express from 'express'; import compression from 'compression';
  const app = express().set('env', 'test').use(compression()), listen = () => once(app.listen(PORT, HOST), 'listening');`;

const graphqlCaller = `async function ask(ending) {
    const isLate = ending === 'late', query = '{ padding ' + ending + (isLate ? '{ name ... @defer { price } } }' : '{ price raw } }');
    const accept = isLate ? 'multipart/mixed; incrementalSpec=v0.2, multipart/mixed; deferSpec=20220824, multipart/mixed' : 'application/json';
    const headers = { ...${ENCODINGS}, accept, 'content-type': 'application/json' };
    const answer = await fetch(URL_OF_SERVER + '/graphql', { method: 'POST', headers, body: JSON.stringify({ query }) });
    const text = await answer.text();
    if (isLate && !text.includes('"hasNext"')) return 'not deferred: ' + text.slice(0, 300);
    return text.includes('sign in') ? 'refused' : answer.ok && !text.includes('"errors"') ? 'succeeded' : 'failed';
  }`;
/** A request whose answer cannot be encoded fails as a whole. */
const UNENCODABLE: Ending = { ...FAILED, countedAs: 'POST /graphql' };
const fields = {
  result: SUCCEEDED,
  refusal: REFUSED,
  thrown: FAILED,
  nested: FAILED,
  misfit: FAILED,
  unencodable: UNENCODABLE,
  limit: FAILED,
};
/** Yoga sends a deferred error without a code, so a bug looks like a refusal there. */
const ON_YOGA = { late: { ...FAILED, isUnseen: true } };
const graphql = (title: string, hooks: string[], server: string, more = {}): Subject => ({
  title,
  hooks,
  server,
  caller: graphqlCaller,
  endings: { ...fields, ...more },
  dies: true,
});

const JIT = `${SCHEMA} ${EXPRESS} import { parse } from 'graphql';
  app.post('/graphql', express.json(), async ({ body }, to) => to.json(await compileQuery(schema, parse(body.query)).query({}, {}, {})));
  await listen();`;

const ROUTER = `import { initTRPC, TRPCError } from '@trpc/server'; import superjson from 'superjson';
  const t = initTRPC.create(process.env.TRANSFORMS ? { transformer: superjson } : {}), procedure = t.procedure;
  const router = t.router({
    padding: procedure.query(() => BIG),
    result: procedure.query(() => 'tea'),
    refusal: procedure.query(() => { throw new TRPCError({ code: 'FORBIDDEN' }); }),
    thrown: procedure.query(bug),
    values: procedure.query(async function* () { yield 1; await pause(50); yield 2; }),
    late: procedure.query(async function* () { yield 1; await pause(50); bug(); }),
    unencodable: procedure.query(() => UNENCODABLE),
    limit: procedure.query(() => pause(60_000, {}, { signal: AbortSignal.timeout(100) })),
    killed: procedure.query(die),
  });`;
const TRPC_ON_EXPRESS = `${ROUTER} ${EXPRESS} import { createExpressMiddleware } from '@trpc/server/adapters/express';
  app.use('/trpc', createExpressMiddleware({ router }));
  await listen();`;

/** Each call has a client of its own, so that its batch holds only that call and the padding. */
const trpcCaller = (link: string, options = ''): string => `import * as trpc from '@trpc/client';
  import superjson from 'superjson';
  async function ask(ending) {
    const client = trpc.createTRPCUntypedClient({ links: [trpc.${link}({ url: URL_OF_SERVER + '/trpc', headers: ${ENCODINGS}, ${options} })] });
    try {
      const [, value] = await Promise.all([client.query('padding').catch(() => {}), client.query(ending)]);
      if (value[Symbol.asyncIterator]) for await (const _ of value);
      return 'succeeded';
    } catch (error) {
      return error.data?.httpStatus < 500 ? 'refused' : 'failed';
    }
  }`;
const procedures = { result: SUCCEEDED, refusal: REFUSED, thrown: FAILED, limit: FAILED };
const streamed = { ...procedures, values: SUCCEEDED, late: FAILED };

export const OPERATIONS: Subject[] = [
  graphql(
    'Apollo Server',
    ['graphql'],
    `${DEFERRING} ${EXPRESS} import { ApolloServer } from '@apollo/server'; import { expressMiddleware } from '@as-integrations/express5';
    const apollo = new ApolloServer({ schema });
    await apollo.start();
    app.post('/graphql', express.json(), expressMiddleware(apollo));
    await listen();`,
    { late: FAILED },
  ),
  graphql(
    'an imported Yoga',
    ['graphql'],
    `${DEFERRING} ${EXPRESS} import { createYoga } from 'graphql-yoga';
    app.post('/graphql', createYoga({ schema, logging: false }));
    await listen();`,
    { ...ON_YOGA, unencodable: FAILED },
  ),
  graphql(
    'a required Yoga',
    ['@graphql-tools/executor'],
    `${DEFERRING} ${EXPRESS} app.post('/graphql', require('graphql-yoga').createYoga({ schema, logging: false }));
    await listen();`,
    ON_YOGA,
  ),
  graphql('a required graphql-jit', ['graphql-jit'], `const { compileQuery } = require('graphql-jit'); ${JIT}`),
  {
    ...graphql(
      'an imported graphql-jit, which no hook reaches',
      [],
      `import { compileQuery } from 'graphql-jit'; ${JIT}`,
    ),
    endings: { nested: { ...FAILED, countedAs: 'POST /graphql', isUnseen: true } },
  },
  graphql(
    'Grafast',
    ['grafast'],
    `${SCHEMA.replace("'graphql'", "'grafast/graphql'")} ${EXPRESS} import { grafast } from 'grafast';
    app.post('/graphql', express.json(), async ({ body }, to) => to.json(await grafast({ schema, source: body.query })));
    await listen();`,
  ),
  {
    title: 'batches of tRPC on Express',
    hooks: ['trpc'],
    server: TRPC_ON_EXPRESS,
    caller: trpcCaller('httpBatchLink'),
    endings: { ...procedures, unencodable: { ...FAILED, countedAs: '/*' } },
    dies: true,
  },
  {
    title: 'streams of tRPC on Express',
    hooks: ['trpc'],
    server: TRPC_ON_EXPRESS,
    caller: trpcCaller('httpBatchStreamLink'),
    endings: { ...streamed, unencodable: FAILED },
    dies: true,
  },
  {
    title: 'streams of tRPC with superjson on Fastify',
    hooks: ['trpc'],
    server: `process.env.TRANSFORMS = 'yes'; ${ROUTER} import Fastify from 'fastify'; import compress from '@fastify/compress';
      import { fastifyTRPCPlugin } from '@trpc/server/adapters/fastify';
      const app = await Fastify().register(compress);
      await app.register(fastifyTRPCPlugin, { prefix: '/trpc', trpcOptions: { router } }).listen({ port: PORT, host: HOST });`,
    caller: trpcCaller('httpBatchStreamLink', 'transformer: superjson'),
    endings: streamed,
    dies: true,
  },
];
