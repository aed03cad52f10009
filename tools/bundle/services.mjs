/**
 * Bundles all services and the command line into one folder, with shared chunks.
 *
 *   node tools/bundle/services.mjs FOLDER
 *
 * A service then loads a dozen files instead of two thousand. The folder is written under a
 * temporary name, so that an incomplete bundle never runs.
 */
import { cpSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { rolldown } from 'rolldown';
import { packagesIn } from '../release/licences.mjs';
import { bundlePreload } from '../release/preload-bundle.mjs';
import { adaptations } from './adapt.mjs';
import { chunking } from './chunks.mjs';
import { writeOrigins } from './origins.mjs';

const PROGRAMS = {
  muster: 'apps/cli/dist/main.js',
  coordinator: 'apps/coordinator/dist/main.js',
  producer: 'apps/producer/dist/main.js',
  consumer: 'apps/consumer/dist/main.js',
  gateway: 'apps/gateway/dist/main.js',
  'parent-guard': 'apps/cli/dist/parent-guard.js',
  'agent-worker': 'libs/sdk/agent/dist/engine/worker-entry.js',
  'raft-worker': 'libs/adapters/raft-node/dist/driver/worker-entry.js',
  'proxy-worker': 'apps/gateway/dist/threads/worker-entry.js',
  'peer-worker': 'libs/adapters/gossip-node/dist/peer/worker-entry.js',
};
/** Packages that bring files or machine code of their own: they are installed beside the bundle. */
export const INSTALLED = ['@electric-sql/pglite', '@node-rs/argon2', 'lz4-napi', 'snappy'];
/** Optional dependencies of Nest and TypeORM that we do not use. */
const NOT_USED = [
  /^@grpc\//,
  /^@nats-io\//,
  /^@nestjs\/(websockets|platform-express)/,
  /^@fastify\/(multipart|static|view)$/,
  /^(@google-cloud\/spanner|@sap\/|better-sqlite3|expo-sqlite|mongodb|mssql|mysql2|oracledb|pg-native|pg-query-stream|react-native|redis$|sql\.js|typeorm-aurora)/,
  'amqp-connection-manager',
  'amqplib',
  'class-transformer',
  'class-validator',
  'mqtt',
];
const BUNDLES_KEPT = 3;
const SWAGGER_PARTS = ['swagger-ui.css', 'swagger-ui-bundle.js'];

/** Resolves with the folders of the packages that are in the bundle. */
export async function bundleServices(root, folder) {
  const part = `${folder}.part`;
  rmSync(part, { recursive: true, force: true });
  mkdirSync(part, { recursive: true });
  const bundle = await rolldown({
    input: Object.fromEntries(Object.entries(PROGRAMS).map(([name, file]) => [name, join(root, file)])),
    platform: 'node',
    external: [...INSTALLED.map((name) => new RegExp(`^${name}(/|$)`)), ...NOT_USED],
    plugins: [adaptations(root, Object.values(PROGRAMS)), chunking(root)],
    makeAbsoluteExternalsRelative: false,
    onLog(level, log, report) {
      if (log.code === 'UNRESOLVED_IMPORT') throw new Error(log.message);
      if (level === 'error') report(level, log);
    },
  });
  const { output } = await bundle.write({
    dir: part,
    // Node loads CommonJS faster, and a chunk that is imported later is loaded at that time.
    format: 'cjs',
    strict: true,
    dynamicImportInCjs: false,
    comments: false,
    sourcemap: true,
    sourcemapExcludeSources: true,
    sourcemapPathTransform: (source) => relative(root, resolve(part, source)),
    entryFileNames: '[name]-[hash].js',
    chunkFileNames: '[name]-[hash].js',
  });
  await bundle.close();
  writeOrigins(part, output);
  copyParts(root, part);
  await bundlePreload(root, join(part, 'register.cjs'));
  writePrograms(
    part,
    output.filter(({ isEntry, name }) => isEntry && name in PROGRAMS),
  );
  rmSync(folder, { recursive: true, force: true });
  renameSync(part, folder);
  return packagesIn(output.flatMap((chunk) => Object.keys(chunk.modules ?? {})));
}

function writePrograms(folder, entries) {
  cpSync(join(import.meta.dirname, 'runtime'), folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{ "type": "commonjs" }\n');
  for (const { name, fileName } of entries)
    writeFileSync(
      join(folder, `${name}.js`),
      `require('./stack-traces.cjs').mapStackTraces(__dirname);\nrequire('./${fileName}');\n`,
    );
}

function copyParts(root, folder) {
  const swagger = createRequire(join(root, 'libs', 'platform', 'service-host', 'package.json')).resolve(
    '@nestjs/swagger',
  );
  const assets = dirname(createRequire(swagger).resolve('swagger-ui-dist/package.json'));
  for (const part of SWAGGER_PARTS) cpSync(join(assets, part), join(folder, 'swagger-ui', part));
  const page = join(root, 'apps', 'dashboard', 'dist', 'web');
  if (existsSync(page)) cpSync(page, join(folder, 'web'), { recursive: true });
}

/** Keeps the newest bundles, because a running cluster loads chunks lazily. */
function removeOldest(folder) {
  const bundles = readdirSync(folder).map((name) => join(folder, name));
  const oldestFirst = bundles.toSorted((a, b) => statSync(a).mtimeMs - statSync(b).mtimeMs);
  for (const each of oldestFirst.slice(0, -BUNDLES_KEPT)) rmSync(each, { recursive: true, force: true });
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const [folder] = process.argv.slice(2);
  if (folder === undefined) {
    console.error('node tools/bundle/services.mjs FOLDER: name the folder that the bundle is to be written to');
    process.exit(2);
  }
  await bundleServices(resolve(import.meta.dirname, '..', '..'), resolve(folder));
  removeOldest(dirname(resolve(folder)));
}
