// Starts NocoDB inside Express, which is how its package is meant to run. NC_WORKER_CONTAINER makes it a worker.
const { env } = process;
Object.assign(env, {
  NC_REDIS_URL: env.BROKER_URL,
  NC_REDIS_JOB_URL: env.BROKER_URL,
  NC_TOOL_DIR: env.DATA_FOLDER,
  NC_S3_ENDPOINT: env.BUCKET_URL,
});
require('node:fs').mkdirSync(env.DATA_FOLDER, { recursive: true });
// NocoDB loads its driver for SQLite even on PostgreSQL, and that driver needs a native build.
require.cache[require.resolve('sqlite3')] = { exports: {}, loaded: true };

const express = require('express');
const { Noco } = require('nocodb');

const app = express().enable('trust proxy');
const server = app.listen(env.PORT, env.LISTEN_HOST, async () => {
  app.use(await Noco.init({}, server, app));
  console.log('NocoDB is ready');
});
