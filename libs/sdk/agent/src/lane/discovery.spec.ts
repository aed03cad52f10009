import { coordinatorsIn } from './discovery.js';

const SEED = 'http://muster:8080/';
const coordinators = [{ httpUrl: 'http://127.0.0.1:8081' }, { httpUrl: 'http://10.0.0.2:8081' }, { httpUrl: '' }];

test("a coordinator's loopback address is replaced with the host of the seed that has named it", () => {
  expect(coordinatorsIn(SEED, 200, { servedBy: 'one', coordinators }).map(({ url }) => url)).toEqual([
    'http://muster:8081/',
    'http://10.0.0.2:8081/',
  ]);
});

test.each([
  [401, {}, 'set MUSTER_TOKEN'],
  [403, {}, 'list them in MUSTER_CLUSTER_COORDINATORS'],
  [200, undefined, 'no gateway or coordinator'],
  [200, { servedBy: null, coordinators }, 'reaches no coordinator'],
])('the discovery answer %i %j fails with: %s', (status, body, reason) => {
  expect(() => coordinatorsIn(SEED, status, body)).toThrow(reason);
});

test('a coordinator that a seed with HTTPS names is called by HTTPS too', () => {
  const named = coordinatorsIn('https://muster.example/', 200, { servedBy: 'one', coordinators });
  expect(named.map(({ url }) => url)).toEqual(['https://muster.example:8081/', 'https://10.0.0.2:8081/']);
});
