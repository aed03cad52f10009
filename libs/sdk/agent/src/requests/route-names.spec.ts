import fc from 'fast-check';
import { ConstantSegments, guessedPattern } from './route-names.js';

const segments = new ConstantSegments();
segments.addDeclared('/shops/:shop/cards');
segments.addSource("if (url === '/api/v2/orders') read(`/home/jane/orders.csv`, 'bob');");

test.each([
  ['/', '/'],
  ['/shops?owner=jane', '/shops'],
  ['/shops/jane', '/shops/*'],
  ['/api/v2/orders/7', '/api/v2/orders/*'],
  ['/api/jane/orders', '/api/*'],
  ['/jane', '/*'],
  ['/bob/shops', '/*'],
  ['http://jane.example/shops', '/*'],
])('without a pattern, %s is shown as %s', (url, name) => expect(segments.shown(guessedPattern(url))).toBe(name));

test('a mount keeps its declared segments only', () => {
  expect(segments.masked('/shops/shop/cards/jane')).toBe('/shops/*/cards/*');
});

test('no value in a path is shown, wherever it stands', () => {
  const constants = fc.array(fc.constantFrom('api', 'v2', 'shops', 'orders', ''), { maxLength: 3 });
  fc.assert(
    fc.property(constants, fc.stringMatching(/^z(?:[a-z_-]{1,30}|[!-.0-~]{1,30})$/), constants, (head, value, tail) => {
      const path = `/${[...head, value, ...tail].join('/')}`;
      expect(segments.shown(guessedPattern(path)) + segments.masked(path)).not.toContain('z');
    }),
  );
});
