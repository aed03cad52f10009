/**
 * Keeps third-party code that a start does not run out of the chunks that it loads. Every process holds the source of
 * those chunks in memory.
 *
 * The build fails if an edit no longer applies.
 */
import { join, sep } from 'node:path';

/** Packages that are required inside a function. A bundler would put them in the chunk of their caller. */
const ON_DEMAND = /^(yaml|light-my-request|@fastify\/(ajv|fast-json-stringify)-compiler)$/;

const leftOut = (name) =>
  `const ${name} = { create() { throw new Error('tools/bundle/trim.mjs leaves out the transports of Nest'); } };`;

/** Making a date format maps 7 MB of locale data. Our services replace the logger that would use it. */
const LAZY_FORMAT = [
  /(?<=const dateTimeFormatter = )new Intl\.DateTimeFormat\([^)]*\)/,
  '{ format: (time) => $&.format(time) }',
];

/** For each file in node_modules, a pattern and its replacement. */
const EDITS = {
  '@nestjs/common/services/console-logger.service.js': LAZY_FORMAT,
  '@nestjs/common/services/logger.service.js': LAZY_FORMAT,
  // Our services measure the process themselves, and do not push metrics.
  'prom-client/index.js': [/^exports\.(collectDefaultMetrics|Pushgateway) = .*/gm, ''],
  // Fastify loads its schema compilers even if no route has a schema.
  'fastify/lib/schema-controller.js': [
    /const \w+Selector = (require\(.*\))\n(.*) = \w+Selector\(\)/g,
    'let build\n$2 = (...args) => (build ??= $1())(...args)',
  ],
  // client-h2.js reads the constants of `node:http2`, and so would load it.
  'undici/lib/dispatcher/client.js': ["require('./client-h2.js')", '(...args) => $&(...args)'],
  // We use only PostgreSQL.
  'typeorm/driver/DriverFactory.js': [/require\("\.\/(?!postgres\/).*Driver"\)/g, '{}'],
  // Entities and migrations are given as classes, and SQL is not formatted.
  'typeorm/util/DirectoryExportedClassesLoader.js': ['require("tinyglobby")', '{}'],
  'typeorm/platform/PlatformTools.js': ['require("@sqltools/formatter")', '{ format: (sql) => sql }'],
  // Our services bring their own transport, the bus.
  '@nestjs/microservices/microservices-module.js': [/import \{ ClientProxyFactory .*/, leftOut('ClientProxyFactory')],
  '@nestjs/microservices/nest-microservice.js': [/import \{ ServerFactory .*/, leftOut('ServerFactory')],
  '@nestjs/microservices/listeners-controller.js': [/import \{ ServerGrpc .*/, 'class ServerGrpc {}'],
  '@nestjs/microservices/index.js': [/export \* from '\.\/(client|server|helpers|module)\/.*/g, ''],
};

/** A rolldown plugin. */
export function trimming(root) {
  const packages = join(root, 'node_modules');
  const pending = new Set(Object.keys(EDITS));
  return {
    name: 'trim',
    resolveId: {
      filter: { id: [ON_DEMAND, /^rxjs(\/operators)?$/] },
      handler(id, importer, { kind }) {
        // Under Node, rxjs resolves to CommonJS, from which unused operators cannot be dropped.
        if (id.startsWith('rxjs')) return this.resolve(join(packages, id.replace('rxjs', 'rxjs/dist/esm'), 'index.js'));
        if (kind !== 'require-call') return null;
        const fileName = `${id.replace(/.*\//, '')}-on-demand.js`;
        this.emitFile({ type: 'chunk', id, importer, fileName });
        return { id: `./${fileName}`, external: true };
      },
    },
    transform(code, id) {
      const name = id.split(sep).join('/').split('/node_modules/').at(-1);
      const text = name in EDITS ? code.replace(...EDITS[name]) : code;
      if (text === code) return null;
      pending.delete(name);
      return { code: text, map: { mappings: '' } };
    },
    buildEnd(error) {
      if (error === undefined && pending.size > 0)
        throw new Error(`no longer as tools/bundle/trim.mjs knows them: ${[...pending].join(', ')}`);
    },
  };
}
