import fc from 'fast-check';
import { type Evidence, NO_EVIDENCE, redact, redactedMessage } from '../index.js';

const evidenceOf = (statement: string, file = '', settings: string[] = []): Evidence => ({
  statements: [statement],
  files: () => [file, statement],
  settings: () => settings,
  hasPlace: true,
});

test.each([
  'connect ECONNREFUSED 127.0.0.1:5432',
  'getaddrinfo ENOTFOUND orders-db-0.orders-db.shop.svc.cluster.local',
  'ENOSPC: no space left on device, write',
  'column "cents" of relation "orders" does not exist',
  'no such column: cents',
  'duplicate key value violates unique constraint "users_email_key"',
  'value too long for type character varying(20)',
  "READONLY You can't write against a read only replica.",
  'Request failed with status code 503',
  'timeout of 120000ms exceeded',
  'PAYMENT_URL is not set',
  "Cannot find package '@nestjs/core'",
  "Nest can't resolve dependencies of the OrdersService (?).",
  'self-signed certificate in certificate chain',
  'runtime error: invalid memory address or nil pointer dereference',
  'socket hang up',
])('a technical phrase stays without any source: %s', (text) => {
  expect(redact(text, NO_EVIDENCE)).toBe(text);
});

test.each([
  [
    'No credit for Jane Roe, PIN 1234',
    'throw new Error(`No credit for ${name}, PIN ${pin}`)',
    'No credit for …, PIN …',
  ],
  ['payment failed for the first table', 'log(`payment failed for ${note}`)', 'payment failed for …'],
  ['unknown table "patio"', 'throw new Error(`unknown table "${table}"`)', 'unknown table "…"'],
  ['no avatar at https://roe.example/a', 'log(`no avatar at ${site}`)', 'no avatar at …'],
  ["we can't ship it", String.raw`log('we can\'t ship it')`, "we can't ship it"],
  ['not saved: read ECONNRESET', "log('not saved: ' + error.message)", 'not saved: read ECONNRESET'],
  ['order.total is not a function', 'return order.total()', 'order.total is not a function'],
  [
    "Cannot read properties of null (reading 'nougat')",
    'prices[sweet]',
    "Cannot read properties of null (reading '…')",
  ],
  [
    "Cannot read properties of null (reading 'cents')",
    'price.cents',
    "Cannot read properties of null (reading 'cents')",
  ],
])('%j, written by %j, is sent as %j', (text, statement, sent) => {
  expect(redact(text, evidenceOf(statement))).toBe(sent);
});

test.each([
  ['The seat is taken', 'The seat is taken'],
  ['Sold out', 'Sold out'],
  ['No slot near Madeup Lane today', 'No slot near … today'],
  ['No slot ada@roe.example', 'No slot …@…'],
  ['Jane Roe has spent her budget', '… has spent her budget'],
  ['Jane Roe knocked twice', '…'],
])('of %j, only what one literal of the file spells out stays', (text, sent) => {
  const file = `const TEXTS = { taken: 'The seat is taken', sold: "Sold out" };
    const slot = (street) => 'No slot near ' + street +
      ' today';
    const budget = (name) => \`\${name} has spent her budget\`;
    const SEED = ['Jane Roe', 'Madeup Lane'];`;
  expect(redact(text, evidenceOf('throw new Error(message)', file))).toBe(sent);
});

test('a host stays if a setting names it', () => {
  const evidence = evidenceOf('log(`no rates from ${url}`)', '', ['https://rates.example/v1']);
  expect(redact('no rates from https://rates.example/v1/eur', evidence)).toBe('no rates from https://rates.example/…');
});

test.each([
  ["EACCES: permission denied, open '/srv/shop/uploads/jane roe/photo.png'", "'/srv/shop/uploads/…'"],
  ["EACCES: permission denied, open '/var/exports/nougat/index.csv'", "'/var/exports/…/index.csv'"],
  ["ENOENT: no such file or directory, open 'templates/nougat.html'", "'templates/…'"],
  ["EACCES: permission denied, rename '/var/exports/a1' -> '/home/jane/a1'", "'/var/exports/…' -> '…'"],
  ['permission denied: /var/exports/nougat', '/var/exports/…'],
  ["EACCES: permission denied, open '/home/jane/nougat'", "'…'"],
])('of the path in %j, the parts from source and settings stay', (text, path) => {
  const file = "const UPLOADS = join(root, 'uploads'); read(`templates/${name}.html`); const INDEX = 'index.csv';";
  const sent = redact(text, evidenceOf('await write(path)', file, ['/srv/shop', '/var/exports']));
  expect(sent).toBe(text.replace(/['/].*/, path));
});

test.each([
  [
    'write EPROTO 40B7C1D2A77F0000:error:0A00010B:SSL routines:ssl3_get_record:wrong version number:../ssl/record.c:354:\n',
    'write EPROTO SSL error: wrong version number',
  ],
  ['error:0A000418:SSL routines::tlsv1 alert unknown ca', 'SSL error: tlsv1 alert unknown ca'],
])('the reason of a TLS failure stays: %s', (text, sent) => {
  expect(redact(text, NO_EVIDENCE)).toBe(sent);
});

test("a server's own prose keeps its listed words, and loses the value that a trigger has put in", () => {
  const error = { message: 'no access for nougat', code: 'P0001', routine: 'exec_stmt_raise' };
  expect(redactedMessage(error, NO_EVIDENCE)).toBe('no access for … (P0001)');
});

test('no ordinary word leaves, wherever it stands among the words of the source and technical ones', () => {
  const planted = ['nougat', 'Lovelace', 'MARYLEBONE', 'Müller', 'roe-hill', 'jane_roe', 'JaneRoe', '4711', '山田'];
  const others = ['no', 'slot', 'failed', 'connection', 'refused', 'invalid', 'value', 'for', 'user', 'ECONNRESET'];
  const joints = [' ', ': ', ', ', '=', '/', ' /', '.', ' "', '" ', " '", '\n', ' (', ') ', '-'];
  const parts = fc.array(fc.tuple(fc.constantFrom(...planted, ...others), fc.constantFrom(...joints)), {
    maxLength: 9,
  });
  const property = fc.property(parts, fc.boolean(), (pieces, isOfServer) => {
    const evidence = { ...evidenceOf('throw new Error(`no slot for ${name}`)'), isOfServer };
    const sent = redact(pieces.flat().join(''), evidence);
    expect(planted.filter((word) => sent.includes(word))).toEqual([]);
  });
  fc.assert(property, { numRuns: 3000 });
});
