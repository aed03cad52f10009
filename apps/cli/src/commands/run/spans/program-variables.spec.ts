import { exportingTo, findObstacle } from './program-variables.js';

const RECEIVER = 'http://127.0.0.1:5000';
const variables = (env: Record<string, string>) => exportingTo(RECEIVER, 'orders', env);

test('a program without settings gets the endpoint, a short delay and a name, and no protocol', () => {
  expect(variables({ PATH: '/bin' })).toEqual({
    PATH: '/bin',
    OTEL_EXPORTER_OTLP_ENDPOINT: RECEIVER,
    OTEL_BSP_SCHEDULE_DELAY: '1000',
    OTEL_SERVICE_NAME: 'orders',
  });
});

test("the user's protocol, headers, delay, name and wish for no TLS are kept", () => {
  const own = {
    OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc',
    OTEL_EXPORTER_OTLP_TRACES_PROTOCOL: 'http/protobuf',
    OTEL_EXPORTER_OTLP_HEADERS: 'api-key=k',
    OTEL_EXPORTER_OTLP_INSECURE: 'True',
    OTEL_BSP_SCHEDULE_DELAY: '200',
    OTEL_SERVICE_NAME: 'mine',
  };
  expect(variables(own)).toEqual({ ...own, OTEL_EXPORTER_OTLP_ENDPOINT: RECEIVER });
});

test.each(['', 'TRACES_', 'METRICS_', 'LOGS_'])('nothing of a former %sENDPOINT leads past the receiver', (signal) => {
  const former = ['ENDPOINT', 'INSECURE', 'CERTIFICATE', 'CLIENT_CERTIFICATE', 'CLIENT_KEY'].map((name) => [
    `OTEL_EXPORTER_OTLP_${signal}${name}`,
    'former',
  ]);
  expect(variables(Object.fromEntries(former))).toEqual({
    OTEL_EXPORTER_OTLP_ENDPOINT: RECEIVER,
    OTEL_BSP_SCHEDULE_DELAY: '1000',
  });
});

test.each([
  [{ OTEL_RESOURCE_ATTRIBUTES: 'a=b, service.name=mine' }, undefined],
  [{ OTEL_RESOURCE_ATTRIBUTES: 'peer.service.name=other' }, 'orders'],
  [{ OTEL_SERVICE_NAME: '', OTEL_EXPORTER_OTLP_ENDPOINT: '' }, 'orders'],
])('with %j the name is %s', (env, name) => {
  expect(variables(env)['OTEL_SERVICE_NAME']).toBe(name);
});

test.each([
  [{ HTTP_PROXY: 'p' }, ['127.0.0.1', '127.0.0.1', undefined]],
  [{ https_proxy: 'p', NO_PROXY: '.corp' }, ['.corp,127.0.0.1', '.corp,127.0.0.1', undefined]],
  [
    { grpc_proxy: 'p', no_proxy: 'a', NO_PROXY: 'b', no_grpc_proxy: 'c' },
    ['a,127.0.0.1', 'b,127.0.0.1', 'c,127.0.0.1'],
  ],
  [{ ALL_PROXY: 'p', no_proxy: '*', NO_PROXY: 'a, 127.0.0.1' }, ['*', 'a, 127.0.0.1', undefined]],
  [{ HTTP_PROXY: '', no_proxy: 'a' }, ['a', undefined, undefined]],
])('with %j the exceptions from the proxy are %j', (env, expected) => {
  const { no_proxy: lower, NO_PROXY: upper, no_grpc_proxy: ofGrpc } = variables(env);
  expect([lower, upper, ofGrpc]).toEqual(expected);
});

test.each([
  [{}, null],
  [{ OTEL_TRACES_EXPORTER: 'console,otlp_proto_http', OTEL_SDK_DISABLED: 'false' }, null],
  [{ OTEL_TRACES_EXPORTER: 'none' }, 'OTEL_TRACES_EXPORTER'],
  [{ OTEL_SDK_DISABLED: 'TRUE' }, 'OTEL_SDK_DISABLED'],
  [{ OTEL_TRACES_SAMPLER: 'always_off' }, 'OTEL_TRACES_SAMPLER'],
])('with %j the obstacle is %s', (env, obstacle) => {
  expect(findObstacle(env)).toBe(obstacle);
});
