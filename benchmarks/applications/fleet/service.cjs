// Every service behind the front. Its arguments are its paths, and it loads only the clients that those need.
const https = require('node:https');
const { bodyOf, hasBug, serve } = require('./common.cjs');

const { env } = process;
const CALL_MS_MAX = 2500;
const isOrders = env.MUSTER_SERVICE === 'orders';
const deadline = () => AbortSignal.timeout(CALL_MS_MAX);

function database(hostname) {
  const { Pool } = require('pg');
  const pool = new Pool({
    connectionString: Object.assign(new URL(env.DATABASE_URL), { hostname, port: 5432 }).href,
    connectionTimeoutMillis: CALL_MS_MAX,
    query_timeout: CALL_MS_MAX,
  }).on('error', String);
  return () => pool.query('SELECT 1');
}

function redis(connect) {
  const client = connect(require('ioredis'), { commandTimeout: CALL_MS_MAX }).on('error', String);
  let count = 0;
  return () => client.incr(`customer:${count++ % 100}`);
}

function byFetch(url) {
  const { fetch, ProxyAgent } = env.EGRESS_URL ? require('undici') : globalThis;
  const dispatcher = ProxyAgent && new ProxyAgent(env.EGRESS_URL);
  return () => fetch(url, { method: 'POST', dispatcher, signal: deadline() }).then(bodyOf);
}

function byAxios(url) {
  const axios = require('axios');
  const httpsAgent = env.EGRESS_URL && new (require('https-proxy-agent').HttpsProxyAgent)(env.EGRESS_URL);
  return () => axios.post(url, {}, { httpsAgent, timeout: CALL_MS_MAX });
}

/** An answer that nobody reads keeps its socket. */
function download(url) {
  const axios = require('axios');
  const httpsAgent = new https.Agent({ keepAlive: true, maxSockets: 3 });
  const unread = [];
  return async () => {
    if (!hasBug('leaks')) for (const body of unread.splice(0)) body.resume();
    const waiting = new AbortController();
    const timer = setTimeout(() => waiting.abort(), CALL_MS_MAX);
    const { data } = await axios.get(url, { httpsAgent, responseType: 'stream', signal: waiting.signal });
    clearTimeout(timer);
    if (hasBug('leaks')) unread.push(data.on('error', String));
    else await data.toArray();
  };
}

const vendor = isOrders ? byFetch : byAxios;
const three = (name, port) => [0, 1, 2].map((at) => ({ host: `${name}-${at}`, port }));

const CLIENTS = {
  '/list': () => () => undefined,
  '/items': () => database(isOrders ? 'db' : 'postgres.data.svc.cluster.local'),
  '/pooled': () => database('pgbouncer'),
  '/history': () => database('localhost'),
  '/session': () =>
    redis((Redis, limits) => new Redis({ sentinels: three('sentinel', 26379), name: 'main', ...limits })),
  '/cart': () => redis(({ Cluster }, redisOptions) => new Cluster(three('shard', 6379), { redisOptions })),
  '/pay': () => vendor('https://api.pay.example/'),
  '/tax': () => vendor('https://api.tax.example/'),
  '/geo': () => vendor('https://api.geo.example/'),
  '/map': () => download('https://api.geo.example/map'),
  '/events': () => vendor('https://sqs.eu-west-1.cloud.example/'),
  '/files': () => vendor(`https://${isOrders ? 'invoices' : 'photos'}.s3.eu-west-1.cloud.example/`),
};

function routeOf(path) {
  const call = CLIENTS[path]();
  async function handle() {
    const item = hasBug('throws') ? {} : { tax: { rate: 19 } };
    return [item.tax.rate, await call()];
  }
  return [path, handle];
}

serve(Object.fromEntries(process.argv.slice(2).map(routeOf)));
