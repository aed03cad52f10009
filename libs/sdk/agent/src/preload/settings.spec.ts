import type { Environment } from '../identity/variables.js';
import { settingsOf } from './settings.js';

const read = (env: Environment) =>
  settingsOf({ MUSTER_URL: 'http://muster:8080', ...env }, { name: '@shop/Order_API', version: '1.0.0' });
const OTEL_RESOURCE_ATTRIBUTES = 'team=a, service.name=3D%20print,service.version=2';

test.each([
  [{}, { service: 'order-api', tags: { version: '1.0.0' }, seeds: { isComplete: false } }],
  [{ OTEL_RESOURCE_ATTRIBUTES }, { service: 'service-3d-print', tags: { version: '2' } }],
  [{ OTEL_RESOURCE_ATTRIBUTES, OTEL_SERVICE_NAME: 'Cart' }, { service: 'cart' }],
  [{ OTEL_SERVICE_NAME: 'cart', MUSTER_SERVICE: ' "till" ' }, { service: 'till' }],
  [{ MUSTER_URL: 'localhost:8080,[::1]:81' }, { seeds: { urls: ['http://localhost:8080', 'http://[::1]:81'] } }],
  [{ MUSTER_NODE_ADVERTISE_HOST: '$(POD_IP)' }, { host: undefined }],
  [{ MUSTER_NODE_TAGS: 'version=3, query=a=b' }, { tags: { version: '3', query: 'a=b' } }],
  [
    { MUSTER_CLUSTER_COORDINATORS: 'dns+http://a:1, http://b:1' },
    { seeds: { urls: ['dns+http://a:1', 'http://b:1'], isComplete: true } },
  ],
])('the environment %j gives the settings %j', (env, settings) => expect(read(env)).toMatchObject(settings));

test.each([
  ['MUSTER_URL', ''],
  ['MUSTER_URL', 'me:secret@muster'],
  ['MUSTER_SERVICE', 'Till'],
  ['MUSTER_NODE_TAGS', 'expose'],
  ['MUSTER_NODE_ADVERTISE_HOST', 'host:80'],
  ['MUSTER_NODE_ADVERTISE_PORT', '8001:3000'],
  ['MUSTER_LISTEN_PORT', '70000'],
  ['MUSTER_JOIN', 'yes'],
  ['MUSTER_ERROR_MESSAGES', '0'],
])('%s=%s is refused with an error that names the variable and shows no password', (name, value) => {
  expect(() => read({ [name]: value })).toThrow(new RegExp(`^${name} (?!.*secret)`));
});
