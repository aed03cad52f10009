import type { Route } from './route.js';
import { RouteTable } from './route-table.js';

const routeTo = (prefix: string, service: string, facts: Partial<Route> = {}): Route => ({
  prefix,
  service,
  target: '/',
  allow: 'anyone',
  ...facts,
});

/** A summary of the match. */
function taken(table: RouteTable, url: string, method = 'GET'): string {
  const match = table.match(method, url);
  if (match.kind === 'route') return `${match.route.service} ${match.path}`;
  return match.kind === 'method-not-allowed' ? `only ${match.allowed.join(', ')}` : match.kind;
}

describe('the built-in routes', () => {
  test.each([
    ['GET', '/api/logs', 'consumer /logs'],
    ['HEAD', '/api/logs', 'consumer /logs'],
    ['GET', '/api/logs?q=a%2Fb&x=/../', 'consumer /logs?q=a%2Fb&x=/../'],
    ['GET', '/api/logs/count?level=error', 'consumer /logs/count?level=error'],
    ['POST', '/api/logs', 'producer /logs'],
    ['POST', '/api/logs/count', 'only GET, HEAD'],
    ['DELETE', '/api/logs', 'only GET, HEAD, POST'],
    ['GET', '/api/logs/../stats', 'ambiguous-path'],
    ['GET', '/api/logs/%2E./stats', 'ambiguous-path'],
    ['GET', '/api/logs\\..\\stats', 'not-ours'],
    ['GET', '/api/logs/a\\..\\stats', 'ambiguous-path'],
    ['GET', '/api/logsfoo', 'not-ours'],
    ['GET', '/cluster/status', 'not-ours'],
    ['GET', 'http://elsewhere/api/logs', 'not-ours'],
  ])('%s %s: %s', (method, url, expected) => expect(taken(new RouteTable(), url, method)).toBe(expected));
});

describe('the longest prefix wins', () => {
  const table = new RouteTable([
    routeTo('/', 'site'),
    routeTo('/shop', 'shop'),
    routeTo('/shop/admin', 'shop-admin', { target: '/admin' }),
    routeTo('/svc/billing/open', 'billing'),
    routeTo('/same', 'same', { target: '/same' }),
  ]);
  test.each([
    ['/', 'site /'],
    ['/shopping', 'site /shopping'],
    ['/shop', 'shop /'],
    ['/shop?q=1', 'shop /?q=1'],
    ['/shop/', 'shop /'],
    ['/shop/cart?x=/../', 'shop /cart?x=/../'],
    ['/shop/admin/users', 'shop-admin /admin/users'],
    ['/shop/administration', 'shop /administration'],
    ['/same/a%20b/%E4', 'same /same/a%20b/%E4'],
    ['/svc/billing/open/x', 'billing /x'],
    ['/svc/billing/opened', 'billing /opened'],
    ['/api/logs', 'consumer /logs'],
    ['/cluster/status', 'not-ours'],
    ['/metrics', 'not-ours'],
  ])('%s: %s', (url, expected) => expect(taken(table, url)).toBe(expected));

  test('a route of the operator takes the place of a built-in one, whatever the method', () => {
    const own = new RouteTable([routeTo('/api/logs', 'archive', { methods: ['GET'] })]);
    expect([taken(own, '/api/logs/1'), taken(own, '/api/logs', 'POST')]).toEqual(['archive /1', 'only GET']);
  });
});

describe('no spelling of a path leaves its route, or reaches another one', () => {
  const table = new RouteTable([routeTo('/shop', 'shop'), routeTo('/shop/admin', 'shop', { allow: 'operator' })]);
  test.each([
    '/shop/../cluster/status',
    '/shop/%2e%2e/admin',
    '/shop/.%2E/admin',
    '/shop/%252e%252e/admin',
    '/shop/x/..%2fadmin',
    '/shop/x/..;a=b/admin',
    '/shop/x\\..\\admin',
    '/shop/x%5c..%5cadmin',
    '/shop/./admin',
    '/shop//admin',
    '/shop/%2fadmin',
    '/shop/%61dmin',
    '/shop/%2561dmin',
    '/shop/ADMIN/users',
    '/shop/admin;x=1/users',
    '/shop/admin%2fusers',
    '/shop/admin%00',
    '/svc/billing/../../shop/admin',
    '/svc/billing/%2e%2e/other',
  ])('%s', (url) => expect(taken(table, url)).toBe('ambiguous-path'));

  test.each([
    ['/shop/group%2Fproject', 'shop /group%2Fproject'],
    ['/shop/a//b', 'shop /a//b'],
    ['/shop//evil.example/x', 'shop /evil.example/x'],
    ['/shop/a.b/...', 'shop /a.b/...'],
    ['/shop/Name;v=1/%C3%BC', 'shop /Name;v=1/%C3%BC'],
    ['/shop/100%25', 'shop /100%25'],
  ])('%s is as good as any: %s', (url, expected) => expect(taken(table, url)).toBe(expected));
});

test.each([
  ['/svc/billing/invoices/7', 'billing /invoices/7'],
  ['/svc/billing', 'billing /'],
  ['/svc/producer/logs', 'not-ours'],
  ['/svc/coordinator/cluster/beats', 'not-ours'],
  ['/svc/', 'not-ours'],
  ['/svc//billing', 'not-ours'],
  ['/svc/%62illing', 'not-ours'],
])('a tag opens services below /svc, and none of ours: %s: %s', (url, expected) => {
  expect(taken(new RouteTable(), url)).toBe(expected);
});

test('what a tag opens is for callers who are signed in', () => {
  expect(new RouteTable().match('POST', '/svc/billing')).toMatchObject({ route: { allow: 'signed-in', byTag: true } });
});
