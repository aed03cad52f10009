/**
 * Each way to call a service, with its real library. A way resolves with a function that sends one request to a service,
 * and resolves with the text of a good answer.
 */
import { Resolver } from 'node:dns/promises';
import { whoOf } from './who.mjs';

export const DEADLINE_MS = 10_000;
const POLL_MS = 250;
const PROBE_MS = 1000;
const PROBE_FAILURES_MAX = 2;

async function textOf(response) {
  const text = await response.text();
  if (!response.ok) throw new Error(`status ${response.status}`);
  return text;
}

const get = async (url, headers) => textOf(await fetch(url, { headers, signal: AbortSignal.timeout(DEADLINE_MS) }));
const connect = async ({ url }) =>
  (await import('@muster/client')).connect({ url, logger: false, timeoutMs: DEADLINE_MS });

/** Makes one `T` for each service, when it is first called. */
function perService(make) {
  const made = new Map();
  return (service) => made.get(service) ?? made.set(service, make(service)).get(service);
}

function inTurn(addressesOf) {
  const turnOf = perService(() => ({ count: 0 }));
  return async (service, path) => {
    const addresses = await addressesOf(service);
    if (addresses.length === 0) throw new Error('no address');
    return get(`http://${addresses[turnOf(service).count++ % addresses.length]}${path}`);
  };
}

/** Keeps the last list while its source does not answer, as resolvers and Consul's clients do. */
function polled(list) {
  const stateOf = perService((service) => {
    const state = { addresses: list(service) };
    setInterval(
      () =>
        list(service).then(
          (addresses) => (state.addresses = addresses),
          () => {},
        ),
      POLL_MS,
    );
    return state;
  });
  return inTurn((service) => stateOf(service).addresses);
}

const throughGateway =
  (prefix) =>
  ({ url }) => {
    let count = 0;
    return (service, path) =>
      get(`${url}/${prefix}-${service}${path}`, { 'x-forwarded-for': `10.1.0.${count++ % 200}` });
  };

function byGrpc(grpc, targetOf) {
  // A short back-off lets the channel return as soon as a restarted gateway does.
  const options = {
    'grpc.enable_http_proxy': 0,
    'grpc.initial_reconnect_backoff_ms': 100,
    'grpc.max_reconnect_backoff_ms': 100,
  };
  const clientOf = perService((service) => {
    const Client = grpc.makeGenericClientConstructor({ who: whoOf(service) });
    return new Client(targetOf(service), grpc.credentials.createInsecure(), options);
  });
  return (service) =>
    new Promise((resolve, reject) =>
      clientOf(service).who('who?', { deadline: Date.now() + DEADLINE_MS }, (error, text) =>
        error ? reject(error) : resolve(text),
      ),
    );
}

export const WAYS = {
  twin: (_, running) => inTurn((service) => running(service)),
  gateway: throughGateway('plain'),
  sticky: throughGateway('sticky'),
  split: throughGateway('split'),

  async fetch(place) {
    const muster = await connect(place);
    return async (service, path) => textOf(await muster.service(service).fetch(path));
  },

  async axios(place) {
    const [muster, { default: axios }] = await Promise.all([connect(place), import('axios')]);
    const clientOf = perService((service) => axios.create(muster.service(service).axios));
    return async (service, path) => (await clientOf(service).get(path)).data;
  },

  async undici(place) {
    const [muster, undici] = await Promise.all([connect(place), import('undici')]);
    const dispatcherOf = perService((service) => new undici.Agent().compose(muster.interceptor(service)));
    return async (service, path) => {
      const options = { dispatcher: dispatcherOf(service), signal: AbortSignal.timeout(DEADLINE_MS) };
      const { statusCode: status, body } = await undici.request(`http://${service}${path}`, options);
      return textOf({ ok: status === 200, status, text: () => body.text() });
    };
  },

  async nest(place) {
    await import('reflect-metadata');
    const [muster, { ClientTCP }, rxjs] = await Promise.all([
      connect(place),
      import('@nestjs/microservices'),
      import('rxjs'),
    ]);
    const clientOf = perService((service) => muster.service(service).nestClient(ClientTCP, { port: place.port + 2 }));
    return async (service) => {
      const text = await rxjs.firstValueFrom(clientOf(service).send('who', {}).pipe(rxjs.timeout(DEADLINE_MS)));
      return textOf({ ok: text !== 'refused', status: 401, text: () => text });
    };
  },

  async grpc(place) {
    const [muster, grpc] = await Promise.all([connect(place), import('@grpc/grpc-js')]);
    muster.resolveGrpc(grpc);
    return byGrpc(grpc, (service) => `muster:///${service}`);
  },

  'grpc-gateway': async ({ url }) => byGrpc(await import('@grpc/grpc-js'), () => new URL(url).host),

  dns({ dnsPort, port }) {
    const resolver = new Resolver({ timeout: 1000, tries: 1 });
    resolver.setServers([`127.0.0.1:${dnsPort}`]);
    return polled(async (service) => {
      const hosts = await resolver.resolve4(`${service}.service.muster`).catch((error) => {
        if (error.code === 'ENODATA') return [];
        throw error;
      });
      return hosts.toSorted((host, other) => host.localeCompare(other)).map((host) => `${host}:${port}`);
    });
  },

  async consul({ url }) {
    const { default: Consul } = await import('consul');
    const consul = new Consul({ host: '127.0.0.1', port: Number(new URL(url).port) });
    return polled(async (service) =>
      (await consul.health.service({ service, passing: true })).map(
        ({ Service }) => `${Service.Address}:${Service.Port}`,
      ),
    );
  },

  haproxy:
    ({ haproxyPort }) =>
    (service, path) =>
      get(`http://127.0.0.1:${haproxyPort}${path}`, { 'x-service': service }),

  /** A kubelet's probes, with the settings of the guide, and a Service in front of the pods that are ready. */
  readiness(_, running) {
    const failures = new Map();
    const probe = (address) =>
      get(`http://${address}/muster/ready`).then(
        () => failures.set(address, 0),
        () => failures.set(address, (failures.get(address) ?? PROBE_FAILURES_MAX) + 1),
      );
    setInterval(() => running().forEach((address) => void probe(address)), PROBE_MS);
    return inTurn((service) => running(service).filter((address) => failures.get(address) < PROBE_FAILURES_MAX));
  },
};
