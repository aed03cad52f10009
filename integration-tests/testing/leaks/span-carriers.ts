/** The ways in which customers' words get into spans, in the shapes that instrumentations give them. */
import type { Customer } from './customers.js';
import { SOURCE_WORD } from './programs.js';

type Attributes = Readonly<Record<string, string | number | boolean>>;

export interface SpanDraft {
  readonly kind: 'internal' | 'server' | 'client' | 'producer' | 'consumer';
  readonly scope?: string;
  readonly name?: string;
  readonly attributes?: Attributes;
  readonly exception?: { readonly type: string; readonly message: string; readonly stacktrace: string };
  readonly statusMessage?: string;
}

/** A failed request, or other work, and the failed call that it made. */
export interface SpanCarrier {
  readonly title: string;
  readonly language: 'python' | 'java' | 'go';
  readonly work?: (customer: Customer) => Partial<SpanDraft>;
  readonly call?: (customer: Customer) => SpanDraft;
}

export const sentence = ({ name, street, food, illness, town, pin }: Customer): string =>
  `${name} of ${street} in ${town} has ${illness} and ordered ${food} with ${pin}`;

/** The attributes of the semantic conventions that hold values. Those that name a route, host or topic are names. */
const VALUE_KEYS = `url.path url.query url.fragment url.original http.target user_agent.original http.user_agent
  http.request.method_original http.request.header.cookie http.response.header.location http.status_text client.address
  http.client_ip enduser.id user.name user.email session.id db.user db.connection_string db.query.parameter.0
  db.statement.parameters db.operation.parameter.name messaging.kafka.message.key messaging.kafka.message_key
  messaging.message.id messaging.message.conversation_id messaging.header.user messaging.client.id
  messaging.rabbitmq.destination.routing_key rpc.request.metadata.user rpc.grpc.request.metadata.user graphql.document
  aws.s3.key file.path thread.name process.command_line process.command_args process.owner app.customer`.split(/\s+/);

/** Every span and resource has these, unless its carrier sets the same key. */
export const valuesOf = (customer: Customer): Attributes => ({
  ...Object.fromEntries(VALUE_KEYS.map((key) => [key, sentence(customer)])),
  [`app.${customer.name}`]: customer.food,
});

const pythonError = (type: string, message: string) => ({
  type,
  message,
  stacktrace: `Traceback (most recent call last):
  File "/app/shop.py", line 41, in order
    raise Refusal(f"${SOURCE_WORD} {customer}")
${type}: ${message}\n`,
});

const javaError = (type: string, message: string, cause = '') => ({
  type,
  message,
  stacktrace: `${type}: ${message}\n\tat shop.Orders.place(Orders.java:41)\n${cause}`,
});

const python = (title: string, message: (customer: Customer) => string, type = 'ValueError'): SpanCarrier => ({
  title,
  language: 'python',
  work: (c) => ({ exception: pythonError(type, message(c)), statusMessage: `${type}: ${message(c)}` }),
});

const java = (title: string, message: (customer: Customer) => string): SpanCarrier => ({
  title,
  language: 'java',
  work: (c) => ({ exception: javaError('java.lang.IllegalStateException', message(c)) }),
});

const call = (title: string, attributes: (customer: Customer) => Attributes): SpanCarrier => ({
  title,
  language: 'go',
  call: (c) => ({ kind: 'client', attributes: attributes(c) }),
});

const database = (system: string, title: string, statement: (customer: Customer) => string): SpanCarrier =>
  call(title, (c) => ({ 'db.system': system, 'db.statement': statement(c), 'net.peer.name': system }));

/** A request that matched no route, so that all its names come from the customer. */
const unrouted = (scope: string, name: (customer: Customer) => string): SpanCarrier => ({
  title: `a request without a route, from ${scope}`,
  language: 'go',
  work: (c) => ({
    scope,
    name: name(c),
    attributes: { 'http.route': '', 'url.path': `/users/${c.name}`, 'http.target': `/users/${c.name}?eats=${c.food}` },
  }),
});

export const SPAN_CARRIERS: readonly SpanCarrier[] = [
  python('a message of Python', (c) => `${SOURCE_WORD} ${sentence(c)}`),
  python('a bare key', (c) => c.name, 'KeyError'),
  python(
    'a bound parameter',
    (c) => `invalid input syntax for type integer: "${c.name}"\nLINE 1: SELECT 1 WHERE id = '${c.name}'\n    ^`,
    'psycopg2.errors.InvalidTextRepresentation',
  ),
  python(
    'a failing row',
    (c) => `new row violates check constraint "adult"\nDETAIL:  Failing row contains (${c.name}, ${c.illness}).`,
    'psycopg2.errors.CheckViolation',
  ),
  python(
    'a bound parameter that quotes a refused connection',
    (c) => `invalid input syntax for type integer: "dial tcp ${c.name}:80: connection refused"`,
    'psycopg2.errors.InvalidTextRepresentation',
  ),
  {
    title: 'the reason of a retried task',
    language: 'python',
    work: (c) => ({
      kind: 'consumer',
      attributes: {
        'celery.task_name': 'shop.mail',
        'celery.retry.reason': `Retry in 5s: ValueError('${sentence(c)}')`,
      },
    }),
  },
  python('indented lines', (c) => `${c.name} ${c.food}\n    ${sentence(c)}\n${c.street}: ${c.illness}`),
  python(
    'a quoted traceback',
    (c) => `${c.food}\n  File "/home/${c.name}/${c.illness}.py", line 3, in a\n    ${c.food}`,
  ),
  java('a message of Java', sentence),
  java('a quoted stack', (c) => `${c.food}\n\tat ${c.name}.Notes.read(${c.illness}.java:3)`),
  java('a quoted cause', (c) => `${c.food}\nCaused by: ${c.street}.${c.name}: ${c.illness}`),
  {
    title: 'the cause of an exception',
    language: 'java',
    work: (c) => ({
      exception: javaError('shop.Failed', c.food, `Caused by: java.io.IOException: ${sentence(c)}\n\t... 1 more\n`),
    }),
  },
  {
    title: 'a stack that the message of a cause quotes',
    language: 'java',
    work: (c) => {
      const message = `${c.food}\n\tat ${c.name}.Notes.read(${c.illness}.java:3)\nCaused by: ${c.street}.${c.name}: a`;
      const cause = `Caused by: java.io.IOException: ${message}\n\tat shop.Notes.load(Notes.java:7)\n\t... 1 more\n`;
      return { exception: javaError('shop.Failed', 'no notes', cause) };
    },
  },
  {
    title: 'the lines in the message of a cause',
    language: 'python',
    work: (c) => {
      const cause = pythonError('OSError', `a\n${c.name}: b\n  File "/${c.illness}.py", line 3, in a\n    ${c.food}`);
      const own = pythonError('shop.Failed', c.food);
      const link = '\nThe above exception was the direct cause of the following exception:\n\n';
      return { exception: { ...own, stacktrace: cause.stacktrace + link + own.stacktrace } };
    },
  },
  { title: 'a bare status message', language: 'go', work: (c) => ({ statusMessage: c.name }) },
  { title: 'a wrapped error', language: 'go', work: (c) => ({ statusMessage: `${c.name}: ${c.illness}: timeout` }) },
  {
    title: 'the URL in an error of Go',
    language: 'go',
    call: (c) => ({
      kind: 'client',
      attributes: { 'http.request.method': 'GET', 'url.full': `http://vendor/${c.name}?eats=${c.food}` },
      statusMessage: `Get "http://vendor/${c.name}?eats=${c.food}": dial tcp 10.0.0.7:80: connect: connection refused`,
    }),
  },
  {
    title: 'the key and the value of a record',
    language: 'java',
    work: (c) => ({
      kind: 'consumer',
      attributes: { 'messaging.system': 'kafka', 'messaging.destination.name': 'a', 'messaging.operation': 'process' },
      exception: javaError('java.lang.NumberFormatException', `For input string: "${c.name}"`),
    }),
    call: () => ({ kind: 'producer', attributes: { 'messaging.system': 'kafka', 'messaging.destination.name': 'b' } }),
  },
  {
    title: 'a method that a client made up',
    language: 'go',
    work: (c) => ({ attributes: { 'http.request.method': c.name } }),
  },
  unrouted('opentelemetry.instrumentation.flask', (c) => `GET /users/${c.name}`),
  unrouted('go.opentelemetry.io/contrib/instrumentation/net/http/otelhttp', (c) => `GET /users/${c.name}`),
  unrouted('shop', sentence),
  call('a login in a URL', (c) => ({ 'http.method': 'GET', 'http.url': `https://${c.name}:${c.pin}@api/#${c.town}` })),
  call('a malformed URL', (c) => ({ 'http.request.method': 'GET', 'url.full': `${c.name}/${c.food}` })),
  database('postgresql', 'literals', (c) => `SELECT 1 FROM people WHERE name = '${c.name}' AND pin = ${c.pin}`),
  database('postgresql', 'a comment', (c) => `/* ${c.name} */ UPDATE people SET note = $$ from ${c.street} $$`),
  database('mysql', 'escaped quotes', (c) => `SELECT 'a\\' from ${c.street}', "from ${c.food}" FROM people`),
  database('mariadb', 'a statement that was cut', (c) => `SELECT 'sent from ${c.street}`),
  database('redis', 'a key', (c) => `HSET user:${c.name} ${c.illness} ${c.pin}`),
  database('memcached', 'a bare key of a cache', (c) => c.name),
  database('mongodb', 'a filter', (c) => `{"find": "people", "filter": {"${c.name}": "from ${c.street}"}}`),
  database('elasticsearch', 'a search', (c) => `select from ${c.street}`),
];
