import { z } from 'zod';
import { answerSchema, namedSchemas, statusAnswer } from './api-schemas.js';
import { addressSchema } from './identity.js';
import { checkSchema, REGISTRATION_BODIES } from './registration.js';

const described = (schema: z.ZodType) => z.toJSONSchema(schema, { target: 'openapi-3.0', io: 'input' });

test('the status may also come with members that have only some fields', () => {
  expect(answerSchema(statusAnswer())).toEqual({
    anyOf: ['ClusterStatus', 'ClusterStatusPart'].map((name) => ({ $ref: `#/components/schemas/${name}` })),
  });
  expect(namedSchemas()).toMatchObject({
    ClusterStatusPart: { 'x-muster-only-with': 'fields' },
    MemberPart: { required: ['nodeId'] },
  });
});

test.each(['deregister', 'maintenance', 'add-check', 'remove-check', 'report'] as const)(
  'the document says that %s must name a member',
  (kind) => {
    expect(described(REGISTRATION_BODIES[kind]).anyOf).toEqual([{ required: ['nodeId'] }, { required: ['caller'] }]);
  },
);

test('the document says that a check has either url or ttlMs', () => {
  expect(described(checkSchema).oneOf).toEqual([{ required: ['url'] }, { required: ['ttlMs'] }]);
});

test.each([
  ['db:5432', true, false],
  ['https://me:secret@example.com/up?full', true, true],
  ['http://[::1]:80', true, true],
  ['tcp://db:5432', true, true],
  ['grpcs://db:443/orders', false, true],
  ['tcp://db', false, false],
  ['ftp://db', false, false],
  ['', false, false],
])('the document and the service agree on the address %p', (text, isAddress, isCheckUrl) => {
  const verdicts = (schema: z.ZodType): boolean[] => [
    new RegExp(described(schema).pattern ?? '').test(text),
    schema.safeParse(text).success,
  ];
  expect(verdicts(addressSchema)).toEqual([isAddress, isAddress]);
  expect(verdicts(checkSchema.shape.url.unwrap())).toEqual([isCheckUrl, isCheckUrl]);
});
