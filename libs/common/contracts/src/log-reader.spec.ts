/** The quick reader against the schema: on legal records, and on records with one thing changed. */
import fc from 'fast-check';
import { anyLog, sampleLog } from '../testing/samples.js';
import { logRecordSchema } from './index.js';
import { readLog } from './log-reader.js';

/** What it reads is what the schema reads, to the last key. */
function check(json: unknown): 'read' | 'left to the schema' {
  const read = readLog(json);
  if (read === null) return 'left to the schema';
  const parsed = logRecordSchema.safeParse(json);
  expect(parsed.success ? JSON.stringify(parsed.data) : parsed.error.issues).toBe(JSON.stringify(read));
  return 'read';
}

test('legal records are read as the schema reads them', () => {
  fc.assert(fc.property(anyLog, (record) => expect(check(record)).toBe('read')));
});

test('whatever else is in a record, the answer is that of the schema or none', () => {
  const odd = fc.oneof(
    fc.constantFrom<unknown>(
      undefined,
      null,
      0,
      -1,
      0.5,
      2 ** 53,
      Number.NaN,
      '',
      'x',
      'x'.repeat(257),
      'x'.repeat(40_000),
      [],
      {},
    ),
    fc.jsonValue(),
  );
  const fields = [...Object.keys(sampleLog), 'addedLater'];
  fc.assert(
    fc.property(fc.constantFrom(...fields), odd, (field, value) => void check({ ...sampleLog, [field]: value })),
  );
  fc.assert(
    fc.property(fc.constantFrom('a', '', '__proto__', 'constructor', 'x'.repeat(200)), odd, (name, value) => {
      const attributes: unknown = JSON.parse(`{${JSON.stringify(name)}:${JSON.stringify(value) ?? 'null'}}`);
      check({ ...sampleLog, attributes });
    }),
  );
});
