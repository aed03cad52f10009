/** @slow */
import { createHash } from 'node:crypto';
import {
  errorClassOf,
  harmlessCode,
  NO_EVIDENCE,
  redactByShape,
  redactedError,
  redactedMessage,
  redactStored,
} from '../index.js';

test.each([
  "Cannot read properties of undefined (reading 'rate')",
  'Configuration key "DATABASE_URL" does not exist',
  'connect ECONNREFUSED 127.0.0.1:5432',
  'getaddrinfo ENOTFOUND orders-db-0.orders-db.shop.svc.cluster.local',
  'relation "orders" does not exist',
  "Cannot find module './tax.js'",
  "Nest can't resolve dependencies of the Orders (?). It doesn't exist",
  'terminating connection due to administrator command',
  "Cannot read properties of null (reading 'toLowerCase')",
  "Cannot find package '@nestjs/core'",
  'order.email.toLowerCase is not a function',
  'rows[0].createdAt.toISOString is not a function',
  'PAYMENT_URL is not set',
  'no exchange rate for XXX',
  'Could not call billing(order)',
  'cannot parse order 13',
  'connect ECONNREFUSED ::1:5432; connect ECONNREFUSED [::1]:5432',
  'listen EADDRINUSE: address already in use :::3000',
  'getaddrinfo EAI_AGAIN shop.c9akciq32.eu-west-1.rds.amazonaws.com',
  'Request failed with status code 503',
  'timeout of 120000ms exceeded',
  '14 UNAVAILABLE: No connection established',
  'Connection error: KafkaJSNumberOfRetriesExceeded',
  "READONLY You can't write against a read only replica.",
  'duplicate key value violates unique constraint "users_email_key"',
  'value too long for type character varying(20)',
  'PostgreSQL: Verbindung für Aufträge verloren',
])('a message whose words have a harmless shape stays as it is: %s', (text) => {
  expect(redactByShape(text)).toBe(text);
});

test.each([
  ['no way to postgres://app:p@ss/w@db:5432/shop', 'no way to postgres://…@db:5432/…'],
  ['GET /pay?card=4111&cvc=1 failed', 'GET /… failed'],
  ['https://pay.test/x?hunter2 failed', 'https://pay.test/… failed'],
  ['POST https://hooks.test/services/abcDEF failed', 'POST https://hooks.test/… failed'],
  ['Command failed: zip -e hunter2\nno space', 'Command failed: zip … no space'],
  ['mysql -phunter2 --password hunter2; curl -u bob:hunter2', 'mysql -p… --password … curl -u …'],
  ['sent Authorization: Digest a, b', 'sent Authorization: …'],
  ['bad Bearer abcdefghij', 'bad Bearer …'],
  ['DB_PASSWORD=hunter2 apiKey: "a b" is wrong', 'DB_PASSWORD=… apiKey: … is wrong'],
  ["select a - 1\nfrom t where b = 'x' - deadlock detected", '[SQL] - deadlock detected'],
  ['failed: INSERT INTO t VALUES (7)', 'failed: [SQL]'],
  ['invalid input syntax for type integer: "ada"', 'invalid input syntax for type integer: "…"'],
  ["Duplicate entry 'O'Brien' found", "Duplicate entry '…' found"],
  ['Key (name)=(Ada) already exists', 'Key (name)=(…) already exists'],
  ['answered 500: {"name":"Ada"}', 'answered 500: {…}'],
  [`Unexpected token 'A', "{"name":Ada}" is not valid JSON`, 'Unexpected token … is not valid JSON'],
  [`Unexpected token 'A', "{\n "name":Ada, "x"... is not valid JSON`, 'Unexpected token … is not valid JSON'],
  [`Unexpected token 'A', "a":Ada" is not valid JSON`, 'Unexpected token … is not valid JSON'],
  ['no account of ada@example.com', 'no account of …@…'],
  ['refused abcd_efgh_0123456789abcdef and 4111 1111 1111 1111', 'refused … and …'],
  ['\u001B[31mred\u001B[0m\r\n\u202Eline\0', 'red line'],
  ['to jane.roe@163.example, josé@a.es, <a@müller.de> or jane%40a.de', 'to …@…, …@…, <…@…> or …'],
  ['no way to app:pw@db:5432/x', 'no way to …@db:5432/…'],
  ['no way to redis://app:two words@cache', 'no way to redis://…@cache'],
  ['GET https://crm.test/users/jane@roe.example', 'GET https://…'],
  ['no /users/jane, users/jane, C:\\jane, user:jane or name=jane', 'no /…, …, …, … or name=…'],
  ['call +1 (415) 555-0100 about 482913 from 203.0.113.7', 'call … about … from …'],
  ['not saved: Failed query: call a($1)\nparams: Main St - Flat,pw', 'not saved: Failed query: [SQL]'],
  ["insert into t values ('Main St - Flat')", '[SQL]'],
  ['call a($1) - bad integer: "Ada" of - "London"', '[SQL] - bad integer: "…"'],
  ['ungültige Eingabe: »Ada«', 'ungültige Eingabe: "…"'],
])('%j is redacted', (text, redacted) => {
  expect(redactByShape(text)).toBe(redacted);
});

test('random tokens are masked', () => {
  const tokens = Array.from({ length: 5000 }, (_, at) => createHash('md5').update(String(at)).digest()).flatMap(
    (bytes) => [bytes.toString('base64url'), bytes.toString('base64'), bytes.toString('hex')],
  );
  expect(tokens.filter((token) => /\w/.test(redactByShape(token)) || harmlessCode(token))).toEqual([]);
});

test.each(['57P01', '503', 'pool-timeout', 'UND_ERR_CONNECT_TIMEOUT', 'DEPTH_ZERO_SELF_SIGNED_CERT', 'EHOSTUNREACH'])(
  'the code %s is harmless',
  (code) => expect(harmlessCode(code)).toBe(code),
);

test.each([
  [
    {
      message: 'Ada',
      code: 'ER_DUP_ENTRY',
      sqlState: '23000',
      sqlMessage: "Duplicate entry 'Ada' x' for key 'users.name'",
    },
    "Duplicate entry '…' for key 'users.name' (ER_DUP_ENTRY)",
  ],
  [{ message: 'pragma Ada - database is locked', code: 'SQLITE_BUSY' }, 'database is locked (SQLITE_BUSY)'],
  [
    { message: 'E11000 index: pin_1 dup key: { pin: 1234 }', code: 11_000, errorResponse: {} },
    'E11000 index: pin_1 dup key: …',
  ],
  [
    {
      message: '\nInvalid `prisma.user.create()` invocation:\n\nAda\n\nUnique constraint failed',
      code: 'P2002',
      clientVersion: '6',
    },
    'Unique constraint failed (P2002)',
  ],
  [{ message: 'Ada', query: 'x', params: ['Ada'], cause: new Error('failed for Ada') }, 'failed for …'],
])("of the driver's error %j, the server's message and code stay", (error, text) => {
  expect(redactedError(error, NO_EVIDENCE)).toBe(`Error: ${text}`);
});

describe("of a validator's error", () => {
  const issue = { kind: 'regexp', path: 'address', properties: {}, message: 'It is invalid (Madeup Lane).' };
  const cause = Object.assign(new Error(`Customer: ${issue.message}`), { errors: { address: issue } });
  const SENT = 'validation failed for address (regexp)';

  test.each([
    ['itself', cause, SENT],
    ['a quotation', new Error(`Failed: ${cause.message}`, { cause }), `Failed: ${SENT}`],
    ['a quotation of one issue', new Error(issue.message, { cause }), SENT],
    ['an exception of NestJS', Object.assign(new Error(cause.message), { response: cause }), SENT],
    ['one of several', new AggregateError([cause, cause]), SENT],
  ])('only fields and rules are sent in %s', (_, error, text) =>
    expect(redactedMessage(error, NO_EVIDENCE)).toBe(text),
  );

  test('keys that may be data are masked', () => {
    const issues = [{ path: ['scores', 'jane.roe@example.com', 83_749_201], code: 'too_big', message: 'no' }];
    expect(redactedMessage({ issues }, NO_EVIDENCE)).toBe('validation failed for scores.….… (too_big)');
  });

  test('a key that the schema does not know is masked', () => {
    const details = [{ type: 'object.unknown', path: ['address', 'nougat'], context: {} }];
    expect(redactedMessage({ details }, NO_EVIDENCE)).toBe('validation failed for address.… (object.unknown)');
  });

  test('other errors with lists and paths keep their message, also if they hold themselves', () => {
    const error = Object.assign(new Error('no such file'), { code: 'ENOENT', path: 'a', details: 'b', errors: [{}] });
    error.errors = Array.from({ length: 100 }, () => error);
    expect(redactedMessage(error, NO_EVIDENCE)).toBe('no such file');
  });
});

test.each([
  [
    'Failed query: [SQL] - Flat 4,pw, at save (app.js:9). Look there.',
    'Failed query: [SQL], at save (app.js:9). Look there.',
  ],
  ['Failed query: call a($1) params: jane (status 500).', 'Failed query: [SQL] (status 500).'],
  ['after writing: params: …@…,pw', 'after writing: params: [values]'],
  ['[SQL] - Flat 4" (status 500)', '[SQL] (status 500)'],
  ['to josé@163.example or jane%40müller.de.', 'to …@… or …@….'],
  ['app:pw@db:5432 and redis://a:b@cache.internal', '…@db:5432 and redis://…@cache.internal'],
  ['GET /reset/:token: no /reset/Zk3a9aQxP2mLw7-Tn4cVb8Hs_1dYe6Rg', 'GET /reset/:token: no /reset/…'],
])('the stored text %j is cleaned, and then stays', (text, cleaned) => {
  expect([redactStored(text), redactStored(cleaned)]).toEqual([cleaned, cleaned]);
});

test.each([
  'orders-7d9f8b6c5d-x2k4q and web-Adas-MacBook-Pro fail GET /orders/:id since version 41f285a8c0de41f285a8c0de',
  'Run `muster why web-1`. postgres://db:5432 is slow: MaxRetriesPerRequestError, at run (@nestjs/core/router.js:4)',
  '[SQL] - relation "orders" does not exist, in shop:1.2@sha256:0123456789abcdef',
])("Muster's own stored prose stays: %s", (text) => {
  expect(redactStored(text)).toBe(text);
});

test('a long message is cut, and never inside a secret', () => {
  expect(redactByShape('word '.repeat(1e6))).toHaveLength(200);
  expect(redactByShape(`${' '.repeat(9980)}redis://app:hunter2hunter2@cache`)).toBe('…');
});

test('whatever is thrown has a class and a text', () => {
  class OutOfStock extends Error {}
  const hostile = Proxy.revocable({}, {});
  hostile.revoke();
  expect(
    [new OutOfStock('failed'), 'timeout', null, hostile.proxy].map((one) => redactedError(one, NO_EVIDENCE)),
  ).toEqual(['OutOfStock: failed', 'Error: timeout', 'Error: null', 'Error']);
  expect(errorClassOf({ name: 'Ada' })).toBe('Error');
  expect(errorClassOf({ name: 'my secret' })).toBe('Error');
});

test('a record that was copied into an error gives it neither a class nor a code', () => {
  expect(errorClassOf(Object.assign(new TypeError('x'), { name: 'Lovelace' }))).toBe('TypeError');
  expect(errorClassOf(Object.assign(new Error('x'), { name: 'NoSuchBucket' }))).toBe('NoSuchBucket');
  expect(['nougat', 'Müller', 'timeout'].map(harmlessCode)).toEqual([undefined, undefined, 'timeout']);
});
