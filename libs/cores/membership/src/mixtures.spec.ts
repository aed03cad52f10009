import { formatMixture } from './mixture-text.js';
import { distinctMixtures, mixturesOf, type Tagged } from './mixtures.js';

const member = (tags: Tagged['tags'], more: Partial<Tagged> = {}): Tagged => ({
  service: 'api',
  httpUrl: 'http://a:1',
  tags,
  ...more,
});
const named = (name: string) => ({ 'muster-environment': name });
const main = (file: string) => ({ 'muster-program': file });
const POD = { namespace: 'shop' };

test.each([
  ['api has members in production and in staging', member(named('prod')), member(named('staging'))],
  [
    'api has members in an unnamed environment and in staging',
    member(main('a.js')),
    member(named('staging'), { status: 'DOWN' }),
  ],
  ['this cluster has members in a and in b', member(named('a')), member(named('b'), { service: 'web' })],
  ['api has members in the namespace qa and in the namespace shop', member(POD), member({ 'muster-namespace': 'qa' })],
  ['api has members in the namespace shop and outside Kubernetes', member(POD), member(main('a.js'))],
  ['api has members in no known namespace and in the namespace shop', member(POD), member({ 'muster-namespace': '' })],
  ['api is the name of different programs, in a.js and in b.js', member(main('a.js')), member(main('b.js'))],
])('%s', (text, one, other) => {
  expect(distinctMixtures(mixturesOf([one, other])).map(formatMixture)).toMatchObject([{ text }]);
});

test.each([
  ['services in their own namespaces', member(POD), member({ namespace: 'b' }, { service: 'web' })],
  ['one environment in two places', member({ ...POD, ...named('PROD') }), member(named('production'))],
  ['a service that names no environment', member(named('a')), member({}, { service: 'gateway' })],
  ['a member that has left', member(POD), member(main('a.js'), { status: 'LEFT' })],
  ['a server and its worker', member(main('a.js')), member(main('b.js'), { httpUrl: null })],
  ['an upgrade, after which the agent names its environment', member(named('a')), member({})],
  ['an upgrade, after which it names its namespace', member({ 'muster-namespace': 'qa' }), member({})],
  ['an older agent', member(main('a.js')), member({})],
])('no mixture: %s', (_, one, other) => {
  expect(mixturesOf([one, other])).toEqual([]);
});
