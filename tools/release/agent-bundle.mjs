/** Bundles the code of `muster-agent` as CommonJS that stays light and survives the bundlers of its users. */
import { writeFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { rolldown } from 'rolldown';
import { inAscii } from '../bundle/adapt.mjs';
import { licencesOf, packagesIn } from './licences.mjs';
import { libraryFolder } from '../workspace.mjs';

const LAZY_CONTRACTS = './lazy-contracts.cjs';
const BEAT_READER = 'beat-reader';

/** Parts of the package that are not the index of a library, as LIBRARY/MODULE. */
const MODULES = {
  register: 'agent/register',
  'gossip-node': 'gossip-node/for-agents',
  sessions: 'sessions/without-nest',
  'nest-sessions': 'sessions/nest/sessions.module',
};
export const moduleOf = (part) => MODULES[part] ?? `${part}/index`;

/** Resolves with the names that each part exports. */
export async function bundleAgent(root, folder, libraries) {
  const compiled = (part, file) => {
    const [library, ...path] = moduleOf(part).split('/');
    return join(libraryFolder(root, library), 'dist', `${file ?? path.join('/')}.js`);
  };
  // The text stays in memory, once in each thread.
  const [worker] = await build(
    { input: compiled('agent', 'engine/worker-entry'), plugins: [plainRequires] },
    { codeSplitting: false, minify: { mangle: false } },
  );
  const input = Object.fromEntries(libraries.map((name) => [name, compiled(name)]));
  const output = await build(
    {
      input: { ...input, [BEAT_READER]: compiled('contracts', BEAT_READER) },
      plugins: [workerAsText(inAscii(worker.code)), plainRequires, forBundlers],
    },
    { dir: folder, paths: { '@muster/contracts': LAZY_CONTRACTS } },
  );
  const names = Object.fromEntries(output.filter(({ isEntry }) => isEntry).map((one) => [one.name, one.exports]));
  const contracts = await import(pathToFileURL(compiled('contracts')).href);
  writeFileSync(join(folder, LAZY_CONTRACTS), lazyContracts(contracts, names[BEAT_READER]));
  const files = output.flatMap((chunk) => Object.keys(chunk.modules ?? {}));
  writeFileSync(join(folder, 'LICENCES.txt'), licencesOf(packagesIn(files)));
  return names;
}

/**
 * The contracts as the agent sees them. zod and the schemas take more memory than the rest of an agent, which needs
 * them only for a bus or to explain an invalid option, so they are loaded at their first use.
 */
function lazyContracts(contracts, ofBeatReader) {
  const properties = Object.entries(contracts).map(([name, value]) => {
    if (isData(value)) return `${name}: ${JSON.stringify(value)}`;
    return `get ${name}() { return require('./${ofBeatReader.includes(name) ? BEAT_READER : 'contracts'}.cjs').${name}; }`;
  });
  return `module.exports = {\n  ${properties.join(',\n  ')},\n};\n`;
}

const isData = (value) =>
  ['string', 'number', 'boolean'].includes(typeof value) ||
  ([Object, Array].includes(value?.constructor) && Object.values(value).every(isData));

/** A file beside the package would be left behind by the user's bundler. */
const workerAsText = (code) => ({
  name: 'worker-as-text',
  load: {
    filter: { id: /worker-program\.js$/ },
    handler: () =>
      `export const RUNS_FROM_SOURCE = false; export const IS_PROGRAM_TEXT = true; export const WORKER_PROGRAM = ${JSON.stringify(code)};`,
  },
});

/** No bundler follows `createRequire`. */
const plainRequires = {
  name: 'plain-requires',
  transform: (code) => ({ code: code.replaceAll('createRequire(import.meta.url)(', 'require('), map: null }),
};

/**
 * Bundlers accept a missing package only inside `try`, and NestJS and kafkajs are optional. An ES module written by esbuild has no
 * `require` for Node's own modules, and no `__filename`.
 */
const forBundlers = {
  name: 'for-bundlers',
  transform: (code) => ({
    code: code.replaceAll('import.meta.url', "(typeof __filename === 'string' ? import.meta.url : '')"),
    map: null,
  }),
  renderChunk: (code) =>
    code
      .replaceAll(
        /require\("(@nestjs\/[\w/.-]+|kafkajs)"\)/g,
        '(() => { try { return $&; } catch (error) { throw error; } })()',
      )
      .replaceAll(/\brequire\("([\w:/]+)"\)/g, (call, name) =>
        isBuiltin(name) ? `(process.getBuiltinModule?.("${name}") ?? ${call})` : call,
      ),
  generateBundle(_options, files) {
    for (const file of Object.values(files)) file.code = inAscii(file.code);
  },
};

async function build(input, output) {
  const made = await rolldown({
    platform: 'node',
    external: [/^@nestjs\//, '@muster/contracts', 'kafkajs', 'prom-client', 'zod'],
    onLog(_level, log) {
      throw new Error(log.message);
    },
    ...input,
  });
  const options = {
    format: 'cjs',
    comments: false,
    entryFileNames: '[name].cjs',
    chunkFileNames: '[name]-[hash].cjs',
    ...output,
  };
  const { output: files } = await (output.dir === undefined ? made.generate(options) : made.write(options));
  await made.close();
  return files;
}
