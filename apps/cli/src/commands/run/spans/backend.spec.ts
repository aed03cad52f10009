import { resolve } from 'node:path';
import { formerBackends } from './backend.js';

const RECEIVER_PORT = 4318;

function backendsIn(variables: Record<string, string>) {
  const named = Object.entries(variables).map(([name, value]) => [`OTEL_EXPORTER_OTLP_${name}`, value] as const);
  return formerBackends(Object.fromEntries(named), '/app', RECEIVER_PORT);
}

describe('the former backend of a program', () => {
  it('is none without a variable, or with an empty one', () => {
    expect(backendsIn({ ENDPOINT: ' ' })).toEqual({ backends: {}, complaints: [] });
  });

  it("has each signal's path below the general endpoint, and a signal's own endpoint as it is", () => {
    const { backends } = backendsIn({ ENDPOINT: 'https://all.test/otlp/', LOGS_ENDPOINT: 'http://logs.test:81' });
    expect(backends).toMatchObject({
      traces: { httpUrl: 'https://all.test/otlp/v1/traces', grpcOrigin: 'https://all.test' },
      metrics: { httpUrl: 'https://all.test/otlp/v1/metrics' },
      logs: { httpUrl: 'http://logs.test:81/', grpcOrigin: 'http://logs.test:81' },
    });
  });

  it.each([
    [{ ENDPOINT: 'collector:4317' }, 'https://collector:4317'],
    [{ ENDPOINT: 'dns:///collector:4317', INSECURE: 'TRUE' }, 'http://collector:4317'],
    [{ ENDPOINT: 'collector:4317', INSECURE: 'true', TRACES_INSECURE: 'false' }, 'https://collector:4317'],
    [{ ENDPOINT: 'https://collector:4317', INSECURE: 'true' }, 'https://collector:4317'],
    [{ ENDPOINT: 'http://collector:4317', INSECURE: 'false' }, 'http://collector:4317'],
  ])('has TLS by its scheme, and otherwise unless it is declared insecure: %j', (variables, origin) => {
    expect(backendsIn(variables).backends.traces?.grpcOrigin).toBe(origin);
  });

  it("has the certificates of its signal, else the general ones, from the program's folder", () => {
    const { backends } = backendsIn({ ENDPOINT: 'a:1', CERTIFICATE: 'a', LOGS_CERTIFICATE: 'b', CLIENT_KEY: 'key' });
    expect(backends.traces?.tls).toMatchObject({
      caFile: resolve('/app/a'),
      certFile: undefined,
      keyFile: resolve('/app/key'),
    });
    expect(backends.logs?.tls.caFile).toBe(resolve('/app/b'));
  });

  it.each(['localhost', '127.0.0.1', '[::1]', '0.0.0.0'])('is never the receiver itself, at %s', (host) => {
    expect(backendsIn({ ENDPOINT: `http://${host}:${RECEIVER_PORT}` }).backends).toEqual({});
    expect(backendsIn({ ENDPOINT: `http://${host}:${RECEIVER_PORT + 1}` }).backends).toHaveProperty('traces');
  });

  it.each(['unix:///run/secret.sock', 'http://secret:port', 'a secret'])(
    'cannot be %s, which is not quoted',
    (text) => {
      expect(backendsIn({ ENDPOINT: text })).toEqual({
        backends: {},
        complaints: ['OTEL_EXPORTER_OTLP_ENDPOINT is no http:// or https:// address, so nothing is passed on to it'],
      });
    },
  );
});
