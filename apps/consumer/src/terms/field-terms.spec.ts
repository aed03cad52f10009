import { attributeSought, fieldTermsIn, idTerm, sourceTerm, wordsSought } from './field-terms.js';

test('terms keep the numbers under which they are stored', () => {
  const ofId = idTerm('0190a1b2-0000-7000-8000-00000000ABCD');
  expect([sourceTerm('pod-1'), ofId, ...wordsSought('A-4711 4bf92f35'), ...attributeSought('paid', 'true')]).toEqual([
    -2115785339, 35505, 1441108017, 1791947896, 268876249, 1263654171, 537220388,
  ]);
});

test('an id in an attribute costs one term, however long it is', () => {
  expect(fieldTermsIn('{"trace_id":"4bf92f3577b34da6a3ce929d0e0e4736"}', [])).toHaveLength(1);
});
