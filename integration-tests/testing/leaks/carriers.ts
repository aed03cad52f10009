/** The ways in which a customer's data passes through a running service. A new way is a new row of `CARRIERS`. */
import type { Beat } from '@muster/contracts';
import type { Customer } from './customers.js';
import { FIELDS, type Framework, SOURCE_WORD } from './programs.js';

export interface Carrier {
  readonly title: string;
  /** Its part of `serviceProgram`. */
  readonly source: string;
  readonly framework: Framework;
  /** Every request also has the customer in its query, headers and body. */
  readonly path: (customer: Customer) => string;
  /** The answer which shows that the source has done what the title says. */
  readonly status: number;
  /** Whether a heartbeat reports its route or error. Without that, finding no word would prove nothing. */
  readonly isIn: (beat: Beat) => boolean;
  /** The variable that names the server which it needs. */
  readonly needs?: 'DATABASE_URL' | 'KAFKA_BROKERS';
  /** Without the prefix of its service. */
  readonly topic?: string;
}

/** Each takes the end of a route's name. */
const SIGNS = {
  failure: (route: string) => (beat: Beat) => beat.results?.routes?.some((row) => row.route.endsWith(route)) === true,
  error: (route: string) => (beat: Beat) =>
    beat.results?.errors?.counts.some(({ of, errors }) => of.endsWith(route) && errors !== undefined) === true,
  count: (route: string) => (beat: Beat) =>
    [...(beat.results?.errors?.counts ?? []), ...(beat.results?.durations ?? [])].some(({ of }) => of.endsWith(route)),
};
const isUnmatched = (beat: Beat): boolean => (beat.results?.unmatched ?? 0) > 0;

const OUTCOMES = {
  fails: { status: 500, sign: SIGNS.failure },
  'goes on': { status: 200, sign: SIGNS.error },
  refuses: { status: 422, sign: SIGNS.error },
  'fails with 200': { status: 200, sign: SIGNS.failure },
  succeeds: { status: 200, sign: SIGNS.count },
};

const slugOf = (title: string): string => title.toLowerCase().replaceAll(/\W+/g, '-');

/** A route of Express that is named after its title, and runs `statements`. */
function route(title: string, outcome: keyof typeof OUTCOMES, statements: string): Carrier {
  const pattern = `/${slugOf(title)}/:who`;
  return {
    title,
    source: `app.post('${pattern}', async (request, response) => {
      const ${FIELDS} = request.body;
      ${statements}
      response.end();
    });`,
    framework: 'express',
    path: ({ name }) => pattern.replace(':who', name),
    status: OUTCOMES[outcome].status,
    isIn: OUTCOMES[outcome].sign(`POST ${pattern}`),
  };
}

const sqlRoute = (...given: Parameters<typeof route>): Carrier => ({ ...route(...given), needs: 'DATABASE_URL' });

/** A route sends a record to `topic`, whose consumer runs `statements`. */
function consumer(title: string, topic: string, sign: keyof typeof SIGNS, statements: string): Carrier {
  const record = `{ key: name, value: [street, food, town, pin].join(' '), headers: { [illness]: food } }`;
  const sender = route(
    title,
    'succeeds',
    `await producer.send({ topic: TOPIC_PREFIX + '${topic}', messages: [${record}] });`,
  );
  const source = `${sender.source}
    starting.push(consume('${topic}', async ({ message: { key, value } }) => {
      ${statements}
    }));`;
  return { ...sender, source, isIn: SIGNS[sign](`.${topic}`), needs: 'KAFKA_BROKERS', topic };
}

const PROSE = `\`${SOURCE_WORD} \${food} for \${name} of \${street} in \${town}, who has \${illness}, PIN \${pin}\``;
const ERROR = `new Error(${PROSE})`;
const WITH_FIELDS = `Object.assign(new Error('${SOURCE_WORD}'), { name, code: illness })`;
const WITH_BROWSER_STACK = `Object.assign(new Error('${SOURCE_WORD}'), { stack: browserStack })`;
const REFUSAL = '{ status: 422 }';

const PATHS: readonly Carrier[] = [
  {
    title: 'a path that no route of Express matches',
    source: '',
    framework: 'express',
    path: ({ name, street }) => `/${name}/${street}`,
    status: 404,
    isIn: isUnmatched,
  },
  {
    title: 'the parameters of nested routers',
    source: `app.use('/shops/:shop', express.Router().use('/:town', express.Router().post('/baskets/:pin', (request) => {
      throw new Error('${SOURCE_WORD} ' + request.originalUrl);
    })));`,
    framework: 'express',
    path: ({ name, town, pin }) => `/shops/${name}/${town}/baskets/${pin}`,
    status: 500,
    isIn: SIGNS.failure('POST /shops/*/*/baskets/:pin'),
  },
  {
    title: 'a path that fails in a middleware',
    source: `app.use('/guarded/:who', (request) => { throw new Error('${SOURCE_WORD} ' + request.params.who); });`,
    framework: 'express',
    path: ({ name, food }) => `/guarded/${name}/${food}`,
    status: 500,
    isIn: SIGNS.failure('POST /guarded/*'),
  },
  {
    title: 'the wildcard of a route of Fastify',
    source: `fastify.post('/menus/:who/*', async ({ params }) => {
      throw new Error('${SOURCE_WORD} ' + Object.values(params).join(' '));
    });`,
    framework: 'fastify',
    path: ({ name, food, pin }) => `/menus/${name}/${food}/${pin}`,
    status: 500,
    isIn: SIGNS.failure('POST /menus/:who/*'),
  },
  {
    title: 'a path that no route of Fastify matches',
    source: '',
    framework: 'fastify',
    path: ({ illness, pin }) => `/api/${illness}/${pin}`,
    status: 404,
    isIn: isUnmatched,
  },
  {
    title: 'a path of Koa without a router',
    source: `koa.use((context) => context.throw(500, '${SOURCE_WORD} ' + context.path));`,
    framework: 'koa',
    path: ({ street, name }) => `/api/v2/${street}/${name}`,
    status: 500,
    isIn: SIGNS.failure('POST /api/v2/*'),
  },
  {
    title: 'a path after a constant segment, without a router',
    source: `answerPlainly = ({ url }, response) => response.writeHead(url.startsWith('/parcels/') ? 200 : 503).end();`,
    framework: 'plain',
    path: ({ name, pin }) => `/parcels/${name}/${pin}`,
    status: 200,
    isIn: SIGNS.count('POST /parcels/*'),
  },
  {
    title: 'the first segment of a path, without a router',
    source: '',
    framework: 'plain',
    path: ({ name }) => `/${name.toLowerCase()}`,
    status: 503,
    isIn: SIGNS.failure('POST /*'),
  },
];

const FAILURES: readonly Carrier[] = [
  route('a thrown error', 'fails', `throw ${ERROR};`),
  route('a thrown string', 'fails', `throw ${PROSE};`),
  route('a thrown body', 'fails', 'throw { ...request.body, message: street, code: food, stack: browserStack };'),
  route('the cause of an error', 'fails', `throw new Error('${SOURCE_WORD}', { cause: ${ERROR} });`),
  route('a logged error before a 500', 'fails', `console.error(${ERROR}); response.status(500);`),
  route(
    'a query in an error',
    'fails',
    `throw new Error('${SOURCE_WORD} ' + Object.entries(request.query).flat().join(' '));`,
  ),
  route('a header in an error', 'fails', `throw new Error('${SOURCE_WORD} ' + request.get('x-customer'));`),
  route('a key of a body in a TypeError', 'fails', 'request.body.absent[Object.keys(request.body.wishes)[0]];'),
  route('a value that is no JSON', 'fails', 'JSON.parse(name);'),
  route('a value that is no BigInt', 'fails', 'BigInt(name);'),
  route('the name and code of a thrown error', 'fails', `throw ${WITH_FIELDS};`),
  route('a function under a computed key', 'fails', `({ [food]() { throw new Error('${SOURCE_WORD}'); } })[food]();`),
  route(
    'an answer of GraphQL',
    'fails with 200',
    `response.json({ errors: [{ message: ${PROSE}, path: [food], extensions: { code: 'INTERNAL_' + illness } }] });`,
  ),
  route('a thrown browser stack', 'fails', `throw ${WITH_BROWSER_STACK};`),
  route(
    'a file that is missing',
    'fails',
    'await fs.promises.readFile(`${__dirname}/uploads/${name}/${illness}.pdf`);',
  ),
  route('a module that is missing', 'fails', 'require(`./locales/${name}`);'),
  route('a URL that is invalid', 'fails', 'await fetch(`${name}/${street}`);'),
  route(
    'an outgoing URL',
    'fails',
    `const answer = await fetch(\`\${VENDOR_URL}/\${name}/\${town}?\${food}=\${pin}\`, { headers: { 'x-customer': name } });
      throw new Error(\`${SOURCE_WORD} \${answer.url}: \${await answer.text()}\`);`,
  ),
];

const CAUGHT_ERRORS: readonly Carrier[] = [
  route('a line on the console', 'goes on', `console.error(${PROSE});`),
  route('arguments of the console', 'goes on', `console.error('${SOURCE_WORD} for %s', name, request.body);`),
  route('an error on the console', 'goes on', `console.warn(${ERROR});`),
  route('a line of pino', 'goes on', `pino.error({ [food]: name }, ${PROSE});`),
  route('an error of pino', 'goes on', `pino.child({ name }).error({ err: ${ERROR} }, street);`),
  route('a custom level of pino', 'succeeds', `pino.audit(${PROSE});`),
  route('a line of NestJS', 'goes on', `new Logger(street).error(${PROSE}, name);`),
  route('a stack of NestJS', 'goes on', `new Logger(street).error(name, ${ERROR}.stack);`),
  route('the name and code of a logged error', 'goes on', `console.error(${WITH_FIELDS});`),
  route('a browser stack as text', 'goes on', `console.error('${SOURCE_WORD}', browserStack);`),
  route('a logged browser stack', 'goes on', `console.error(${WITH_BROWSER_STACK});`),
  route('an error behind a 4xx', 'refuses', `throw Object.assign(${ERROR}, ${REFUSAL});`),
  route('the name and code behind a 4xx', 'refuses', `throw Object.assign(${WITH_FIELDS}, ${REFUSAL});`),
];

const INSERT = `db.query('insert into orders (note, cents) values ($1, $2)', [street, name])`;
const SQL: readonly Carrier[] = [
  sqlRoute('SQL parameters', 'succeeds', `await db.query('insert into orders (note) values ($1)', [${PROSE}]);`),
  sqlRoute(
    'literals and comments in SQL',
    'succeeds',
    "await db.query(`/* from ${name} */ select 'it''s from ${street}', $$ from ${food} $$, E'\\\\' from ${town}', ${pin} from orders`);",
  ),
  sqlRoute('invalid input for SQL', 'fails', `await ${INSERT};`),
  sqlRoute('caught invalid input for SQL', 'goes on', `await ${INSERT}.catch(() => {});`),
  sqlRoute('RAISE EXCEPTION', 'fails', `await db.query('select refuse($1)', [${PROSE}]);`),
  sqlRoute(
    'a logged RAISE EXCEPTION',
    'goes on',
    `await db.query('select refuse($1)', [${PROSE}]).catch(console.error);`,
  ),
];

const KAFKA: readonly Carrier[] = [
  consumer('a record that fails', 'bills', 'failure', `throw new Error(\`${SOURCE_WORD} \${key}: \${value}\`);`),
  consumer('a record that is logged', 'mails', 'error', `console.error(\`${SOURCE_WORD} \${key}: \${value}\`);`),
];

/** A route whose `statements` run an operation that is counted under its own name. */
function operation(title: string, isIn: Carrier['isIn'], statements: string): Carrier {
  return { ...route(title, 'succeeds', statements), isIn };
}

const askGraphql = (document: string): string =>
  `response.write(JSON.stringify(await graphql({ schema, rootValue, contextValue: request.body, source: \`${document}\` })));`;
const callGrpc = (method: string): string =>
  `await new Promise((resolve) => till.makeUnaryRequest(${method}, same, same, Buffer.from(JSON.stringify(request.body)), resolve));`;

const OPERATIONS: readonly Carrier[] = [
  operation(
    'the names and aliases of a GraphQL document',
    SIGNS.failure('Mutation.pay'),
    askGraphql(
      'mutation ${name} { ...${illness} } fragment ${illness} on Mutation { ${food}: pay(note: "${street}") }',
    ),
  ),
  operation('a refusal of GraphQL', SIGNS.error('Query.me'), askGraphql('{ ${food}: me }')),
  operation('an unknown field of GraphQL', SIGNS.error('Query.cart'), askGraphql('{ cart { ${food} } ${name} }')),
  route('a GraphQL document that cannot be parsed', 'goes on', askGraphql('${food} ${name} { ${town} }')),
  operation('a bad value for GraphQL', SIGNS.error('Query.order'), askGraphql('{ order(id: ${illness}) }')),
  {
    title: 'the path and the errors of a tRPC batch',
    source: `const t = require('@trpc/server').initTRPC.create();
      const ship = t.procedure.mutation(({ ctx: ${FIELDS} }) => { throw ${ERROR}; });
      const router = t.router({ ship, ping: t.procedure.mutation(() => 1) });
      app.use('/trpc', (request, _, next) => next(void (request.url += '&batch=1')),
        require('@trpc/server/adapters/express').createExpressMiddleware({ router, createContext: ({ req }) => req.body }));`,
    framework: 'express',
    path: ({ name, food }) => `/trpc/ping,ship,${name},ship.${food}`,
    status: 207,
    isIn: SIGNS.failure('procedure ship'),
  },
  operation(
    'an error of a gRPC handler',
    SIGNS.failure('shop.Till/Pay'),
    callGrpc("'/shop.Till/Pay'") + callGrpc('`/shop.Till/${food}`'),
  ),
  operation('a refusal of a gRPC handler', SIGNS.error('shop.Till/Find'), callGrpc("'/shop.Till/Find'")),
  operation(
    'a message to a NestJS gateway',
    SIGNS.failure('handler Chat.say'),
    'try { new Chat().say({ emit() {}, handshake: { headers: request.headers } }, request.body); } catch {}',
  ),
];

export const CARRIERS: readonly Carrier[] = [...PATHS, ...FAILURES, ...CAUGHT_ERRORS, ...OPERATIONS, ...SQL, ...KAFKA];

/** What the carriers with SQL expect in their schema. */
export const TABLES = `create table orders (note text, cents integer);
  create function refuse(reason text) returns void language plpgsql as $$ begin raise exception '%', reason; end $$`;

/** A way in which a program ends with a customer's data in its last words. */
export interface Ending {
  readonly title: string;
  /** Its part of `endingProgram`. */
  readonly source: string;
  /** It runs under `muster run`, which sees only its standard error. */
  readonly isWrapped?: boolean;
}

const printing = (lines: string): string => `process.stderr.write(${lines}); process.exit(1);`;

export const ENDINGS: readonly Ending[] = [
  { title: 'an uncaught error', source: `throw ${ERROR};` },
  { title: 'a rejection with a name and a code', source: `Promise.reject(${WITH_FIELDS});` },
  { title: 'an uncaught browser stack', source: `throw ${WITH_BROWSER_STACK};` },
  { title: 'a logged error before an exit', source: `console.error(${ERROR}); process.exit(1);` },
  { title: 'a wrapped program that throws', source: `throw ${ERROR};`, isWrapped: true },
  {
    title: 'a wrapped program that prints a cut statement',
    source: printing(
      `\`psycopg2.errors.UndefinedColumn: column "cents" does not exist\\nLINE 1: ...\${food} to \${name} in \${town}' and cents > 0\\n\``,
    ),
    isWrapped: true,
  },
  { title: 'a wrapped program that prints prose', source: printing(`name + ': ' + ${PROSE}`), isWrapped: true },
];
