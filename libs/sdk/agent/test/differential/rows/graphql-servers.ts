/** One shop and one list of requests, for each GraphQL server. */
import { counted } from './counted.js';
import type { Row, Step } from './row.js';

export type Format = 'cjs' | 'mjs';

/** `me` refuses on purpose, `pay` has a bug, and `stock` returns a number that does not fit its type. */
const SHOP = `const typeDefs = \`type Query { products(first: Int): [Product] cart: String me: String stock: Product }
    type Product { name: String count: Int } type Mutation { pay: String }\`;
  const resolvers = {
    Query: {
      products: async () => [{ name: 'tea' }],
      cart: () => 'empty',
      me: () => { throw new GraphQLError('sign in'); },
      stock: async () => ({ count: 2 ** 40 }),
    },
    Mutation: { pay: async () => { throw new RangeError('sold out'); } },
  };
  const makeSchema = () => {
    const schema = buildSchema(typeDefs);
    for (const [type, fields] of Object.entries(resolvers))
      for (const [name, resolve] of Object.entries(fields)) schema.getType(type).getFields()[name].resolve = resolve;
    return schema;
  };`;

const post = (body: unknown): Step => ({ request: 'POST /graphql', body: JSON.stringify(body) });
const PAY = { query: 'mutation Jane { ...F } fragment F on Mutation { ... on Mutation { cart: pay } }' };
const INVALID = { query: '{ products { price } }' };
/** Documents are repeated, because servers cache their validation, and Mercurius compiles them. */
const REQUESTS = [
  post({ query: '{ a: products { name } b: products { name } cart }' }),
  ...[PAY, PAY, PAY, INVALID, INVALID].map(post),
  post({ query: 'query B { cart } query A { me }', operationName: 'A' }),
  post({ query: '{ cart pay: stock { count } }' }),
];
const BATCH = post([{ query: '{ cart }' }, PAY]);

interface Server {
  readonly imports: Readonly<Record<string, string>>;
  readonly body: string;
  /** Gives the status with which it answers an invalid document. */
  readonly invalidStatus?: number;
  readonly hasBatches?: boolean;
  readonly payError?: string;
}

export const importing = (format: Format, imports: Readonly<Record<string, string>>): string =>
  Object.entries(imports)
    .map(([from, names]) =>
      format === 'mjs' ? `import ${names} from '${from}';` : `const ${names} = require('${from}');`,
    )
    .join(' ');

function rowOf(title: string, format: Format, server: Server): Row {
  const { imports, body, invalidStatus = 400, hasBatches = true, payError = 'RangeError: sold out' } = server;
  const [count, failed] = hasBatches ? [12, 5] : [10, 4];
  return {
    title: `${title} in ${format}: root fields are counted through aliases, fragments and batches, and answers are unchanged`,
    main: `main.${format}`,
    env: { NODE_ENV: 'production' },
    source: `${importing(format, { graphql: '{ buildSchema, graphql, GraphQLError }', ...imports })}
      ${SHOP}
      (async () => { ${body} process.exit(); })();`,
    steps: [
      ...REQUESTS,
      ...(hasBatches ? [BATCH] : []),
      ...counted({
        totals: { count, failed, refused: 3 },
        failing: { 'Mutation.pay': payError, 'Query.stock': '' },
        named: ['Query.products', 'Query.cart', 'Query.me'],
      }),
    ],
    bare: { statuses: [200, 200, 200, 200, invalidStatus, invalidStatus, 200, 200, ...(hasBatches ? [200] : [])] },
  };
}

export const plainGraphql = (format: Format): Row =>
  rowOf('graphql alone', format, {
    imports: { express: 'express' },
    invalidStatus: 200,
    body: `const schema = makeSchema(), run = ({ query, operationName }) => graphql({ schema, source: query, operationName });
      await serve(express().use(express.json(), async ({ body }, response) =>
        response.json(await (Array.isArray(body) ? Promise.all(body.map(run)) : run(body)))));`,
  });

export const apollo = (format: Format): Row =>
  rowOf('Apollo', format, {
    imports: {
      express: 'express',
      '@apollo/server': '{ ApolloServer }',
      '@as-integrations/express5': '{ expressMiddleware }',
    },
    body: `const server = new ApolloServer({ typeDefs, resolvers, allowBatchedHttpRequests: true });
      await server.start();
      await serve(express().use(express.json(), expressMiddleware(server)));`,
  });

export const yoga = (format: Format): Row =>
  rowOf('Yoga', format, {
    imports: { 'graphql-yoga': '{ createYoga, createSchema }' },
    invalidStatus: 200,
    // Yoga 6 would answer with a random request id.
    body: `const server = createYoga({ schema: createSchema({ typeDefs, resolvers }), batching: true, logging: false });
      await serve((request, response) => { request.headers['x-request-id'] = '7'; server(request, response); });`,
  });

export const mercurius = (format: Format): Row =>
  rowOf('Mercurius', format, {
    imports: { fastify: 'fastify', mercurius: 'mercurius' },
    body: `const app = fastify().register(mercurius, { schema: typeDefs, resolvers, jit: 1, allowBatchedQueries: true });
      await app.ready();
      await serve(app.routing);`,
  });

export const grafast = (format: Format): Row =>
  rowOf('Grafast', format, {
    imports: { 'grafserv/node': '{ grafserv }' },
    hasBatches: false,
    body: 'await serve(grafserv({ schema: makeSchema(), preset: { grafserv: { maskError: (error) => error } } }).createHandler());',
  });

/** NestJS treats a plain error as a 500, so here `pay` throws one, and `me` throws an `HttpException`. */
export const nestGraphql = (format: Format): Row =>
  rowOf('NestJS', format, {
    payError: 'Error: sold out',
    imports: {
      '@nestjs/common': '{ Module, UnauthorizedException }',
      '@nestjs/core': '{ NestFactory }',
      '@nestjs/graphql': '{ GraphQLModule, Mutation, Query, Resolver }',
      '@nestjs/apollo': '{ ApolloDriver }',
    },
    body: `class Shop { me() { throw new UnauthorizedException(); } pay() { throw new Error('sold out'); } }
      for (const name of ['products', 'cart', 'stock']) Shop.prototype[name] = resolvers.Query[name];
      for (const name of ['products', 'cart', 'stock', 'me', 'pay'])
        (name === 'pay' ? Mutation : Query)(name)(Shop.prototype, name, Object.getOwnPropertyDescriptor(Shop.prototype, name));
      Resolver()(Shop);
      class App {}
      const options = { driver: ApolloDriver, typeDefs, allowBatchedHttpRequests: true };
      Module({ imports: [GraphQLModule.forRoot(options)], providers: [Shop] })(App);
      const app = await (await NestFactory.create(App, { logger: false })).init();
      await serve(app.getHttpAdapter().getInstance());`,
  });
