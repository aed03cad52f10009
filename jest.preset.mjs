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

/** `npm run test:long` runs the drills named `*.long.spec.ts` and nothing else; every other run leaves them out. */
const isLong = process.env.MUSTER_TEST_LONG === '1';

/**
 * One jest configuration for every project: TypeScript sources through swc, ES modules, specs beside the code or in
 * test/.
 */
export default {
  testEnvironment: fileURLToPath(new URL('tools/jest-environment.mjs', import.meta.url)),
  extensionsToTreatAsEsm: ['.ts'],
  // `ts` first: a stray .js beside a source file would otherwise be what jest runs.
  moduleFileExtensions: ['ts', 'js', 'mjs', 'cjs', 'json', 'node'],
  transform: { '^.+\\.ts$': ['@swc/jest', swc] },
  moduleNameMapper: { '^(\\.{1,2}/.*)\\.js$': '$1' },
  testEnvironmentOptions: { customExportConditions: ['@muster/source', 'node', 'node-addons'] },
  testMatch: [`<rootDir>/{src,test,testing}/**/*${isLong ? '.long' : ''}.spec.ts`],
  testPathIgnorePatterns: ['/node_modules/', ...(isLong ? [] : [String.raw`\.long\.spec\.ts$`])],
  maxWorkers: isLong ? 1 : 2,
  setupFilesAfterEnv: [fileURLToPath(new URL('tools/property-seed.mjs', import.meta.url))],
  // Tests wait for conditions, not for moments, and some for two or three of them: only what hangs gets here, also on a
  // machine that is busy.
  testTimeout: 150_000,
};
