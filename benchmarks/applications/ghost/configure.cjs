// Turns the variables of the corpus into Ghost's settings. One that is already set stays as it is.
const { enableCompileCache } = require('node:module');

const { env } = process;
const [database, redis, mail] = [env.DATABASE_URL, env.BROKER_URL, env.MAIL_URL].map((url) => new URL(url));
/** All instances have the address of the first, because a session belongs to it. */
const url = env.GHOST_URLS.split(',')[0] || 'http://127.0.0.1';

const settings = {
  url,
  server: { host: env.LISTEN_HOST, port: env.PORT ?? 0, shutdownTimeout: 3000 },
  paths: { contentPath: env.DATA_FOLDER },
  logging: { transports: ['stdout'] },
  database: {
    connection: {
      host: database.hostname,
      port: database.port,
      user: database.username,
      password: database.password,
      database: database.pathname.slice(1),
    },
  },
  mail: {
    from: 'news@example.com',
    transport: 'SMTP',
    options: { host: mail.hostname, port: mail.port, secure: false, auth: { user: 'news', pass: 'mail-secret' } },
  },
  adapters: {
    cache: { imageSizes: { adapter: 'Redis' }, Redis: { host: redis.hostname, port: redis.port, ttl: 600 } },
  },
  storage: {
    files: { adapter: 'S3Storage', staticFileURLPrefix: 'content/files' },
    S3Storage: {
      endpoint: env.BUCKET_URL,
      cdnUrl: env.BUCKET_URL,
      bucket: 'attachments',
      region: 'local',
      forcePathStyle: true,
      accessKeyId: 'corpus',
      secretAccessKey: 'bucket-secret',
      multipartUploadThresholdBytes: 10_000_000,
      multipartChunkSizeBytes: 10_000_000,
    },
  },
  // The customers of the corpus read no mail and run no scripts.
  security: { staffDeviceVerification: false },
  verifyRequestIntegrity: false,
  // Ghost must call nobody but the servers of the corpus.
  privacy: { useTinfoil: true, useStructuredData: true },
  explore: { update_url: '' },
  updateCheck: { url: `${url}/no-update-check/` },
  machinePayments: { x402: { enabled: false } },
};

function setVariables(value, path) {
  if (value.constructor === Object) for (const key in value) setVariables(value[key], [...path, key]);
  else env[path.join('__')] ??= Array.isArray(value) ? JSON.stringify(value) : String(value);
}

setVariables(settings, []);
enableCompileCache(`${__dirname}/.compiled`);
process.chdir(`${__dirname}/current`);
