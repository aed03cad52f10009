// Starts Manifest with its settings for PostgreSQL and S3.
const { env } = process;
const database = new URL(env.DATABASE_URL);
Object.assign(env, {
  DB_CONNECTION: 'postgres',
  DB_HOST: database.hostname,
  DB_PORT: database.port,
  DB_USERNAME: database.username,
  DB_PASSWORD: database.password,
  DB_DATABASE: database.pathname.slice(1),
  S3_ENDPOINT: env.BUCKET_URL,
});

require('manifest/dist/manifest/src/main.js');
