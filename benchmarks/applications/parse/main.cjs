// Starts Parse Server with a cache in Redis, and with some Cloud Code.
const { ParseServer, RedisCacheAdapter } = require('parse-server');

const { env } = process;
/** That of the default cache. */
const CACHE_MS = 5000;

async function notify(post) {
  return post.get('author').toLowerCase();
}

function cloud() {
  Parse.Cloud.define('feed', () => new Parse.Query('Post').limit(5).find());
  Parse.Cloud.afterSave('Post', ({ object }) => void notify(object));
}

void ParseServer.startApp({
  appId: 'corpus',
  masterKey: 'corpus-secret',
  maintenanceKey: 'corpus-maintenance',
  host: env.LISTEN_HOST,
  port: Number(env.PORT),
  mountPath: '/parse',
  serverURL: env.SERVER_URL ?? `http://${env.LISTEN_HOST}:${env.PORT}/parse`,
  // Cloud Code then goes through the load balancer.
  directAccess: env.SERVER_URL === undefined,
  databaseURI: `${env.DATABASE_URL.replace(/\/$/, '')}/app`,
  cacheAdapter: new RedisCacheAdapter({ url: env.BROKER_URL }, CACHE_MS),
  allowClientClassCreation: true,
  logsFolder: null,
  cloud,
});
