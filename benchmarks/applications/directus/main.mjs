/** Gives Directus the corpus's addresses under the names of its settings, and runs its command line. */
const { env } = process;
const database = new URL(env.DATABASE_URL);

Object.assign(env, {
  HOST: env.LISTEN_HOST,
  DB_HOST: database.hostname,
  DB_PORT: database.port,
  DB_DATABASE: database.pathname.slice(1),
  DB_USER: database.username,
  DB_PASSWORD: database.password,
  REDIS: env.BROKER_URL,
  STORAGE_LOCAL_ROOT: env.DATA_FOLDER,
});

// The command `directus` runs this after a check for updates, which no setting turns off.
await import('@directus/api/cli/run.js');
