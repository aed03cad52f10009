import { fileURLToPath } from 'node:url';

const swc = {
  swcrc: false,
  sourceMaps: 'inline',
  module: { type: 'es6' },
  jsc: {
    target: 'es2024',
    keepClassNames: true,
    parser: { syntax: 'typescript', decorators: true },
    transform: { legacyDecorator: true, decoratorMetadata: true, useDefineForClassFields: true },
  },
};

const tool = (name) => fileURLToPath(new URL(`tools/test/${name}`, import.meta.url));

/** One configuration for all projects, so that each source file is transformed once. `tools/test` chooses the files. */
export default {
  roots: ['apps', 'libs', 'integration-tests', 'benchmarks'].map((folder) => `<rootDir>/${folder}`),
  testEnvironment: tool('environment.mjs'),
  extensionsToTreatAsEsm: ['.ts'],
  // `ts` first: a stray .js beside a source file would otherwise be what jest runs.
  moduleFileExtensions: ['ts', 'js', 'mjs', 'cjs', 'json', 'node'],
  transform: { '^.+\\.ts$': ['@swc/jest', swc] },
  moduleNameMapper: {
    '^(\\.{1,2}/.*)\\.js$': '$1',
    '^fast-check$': tool('seeded-fast-check.mjs'),
    '^unseeded-fast-check$': fileURLToPath(import.meta.resolve('fast-check')),
  },
  testEnvironmentOptions: { customExportConditions: ['@muster/source', 'node', 'node-addons'] },
  testMatch: ['**/*.spec.ts'],
  testPathIgnorePatterns: ['/node_modules/', '/dist/'],
  setupFiles: ['reflect-metadata'],
  watchman: false,
  // Tests wait for conditions, some for two or three of them. Only a hang gets here, also on a busy machine.
  testTimeout: 180_000,
};
