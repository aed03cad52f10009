import { errorClassOf, redact, redactedError } from './index.js';

test.each([
  "Cannot read properties of undefined (reading 'rate')",
  'Configuration key "DATABASE_URL" does not exist',
  'connect ECONNREFUSED 127.0.0.1:5432',
  'getaddrinfo ENOTFOUND orders-db-0.orders-db.shop.svc.cluster.local',
  'relation "orders" does not exist',
  "Cannot find module './tax.js'",
  "Nest can't resolve dependencies of the Orders (?). It doesn't exist",
  'terminating connection due to administrator command',
])('a message without data stays as it is: %s', (text) => {
  expect(redact(text)).toBe(text);
});

test.each([
  ['no way to postgres://app:p@ss/w@db:5432/shop', 'no way to postgres://…@db:5432/shop'],
  ['GET /pay?card=4111&cvc=1 failed', 'GET /pay?… failed'],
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
  [`Unexpected token 'A', "a":Ada" is not valid JSON`, 'Unexpected token … is not valid JSON'],
  ['no account of ada@example.com', 'no account of …@…'],
  ['refused abcd_efgh_0123456789abcdef and 4111 1111 1111 1111', 'refused … and …'],
  ['\u001B[31mred\u001B[0m\r\n\u202Eline\0', 'red line'],
])('%j is redacted', (text, redacted) => {
  expect(redact(text)).toBe(redacted);
});

test('a long message is cut, and never inside a secret', () => {
  expect(redact('word '.repeat(1e6))).toHaveLength(200);
  expect(redact(`${' '.repeat(1980)}redis://app:hunter2hunter2@cache`)).toBe('…');
});

test('whatever is thrown has a class and a text', () => {
  class OutOfStock extends Error {}
  const hostile = Proxy.revocable({}, {});
  hostile.revoke();
  expect([new OutOfStock('none'), 'text', null, hostile.proxy].map((one) => redactedError(one))).toEqual([
    'OutOfStock: none',
    'Error: text',
    'Error: null',
    'Error',
  ]);
  expect(errorClassOf({ name: 'my secret' })).toBe('Error');
});
