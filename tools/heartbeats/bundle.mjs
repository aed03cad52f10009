/** Bundles the hooks of one checkout's agent from their sources, so that no checkout has to be installed or built. */
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { rolldown } from 'rolldown';

/**
 * The player calls these exports. They are found by name, so that their files may move between two commits. A second
 * name after `|` is the one that earlier releases have.
 */
const HOOKS =
  `Instrumentation Totals|Operations CallTable Tasks noteSent|FlowTable noteKafkaClient enter startingWork noteTick
  noteLogged noteLoggedLine noteLibraryError exchanges failureOf classOfPg beginCheckout beginHandover|beginCheckout drivers statementsIn beginSend
  clusters noteSubscription handlerOfQueue scheduledJobs followPlatformaticAnswers countOwnWork`.split(/\s+/);
const ENTRY = '\0hooks';

function writeEntry(tree) {
  const files = globSync(['libs/sdk/agent/src/**/*.ts', 'libs/cores/counting/src/**/*.ts'], { cwd: tree })
    .filter((file) => !file.endsWith('.spec.ts'))
    .toSorted((a, b) => b.localeCompare(a))
    .map((file) => ({ path: join(tree, file), text: readFileSync(join(tree, file), 'utf8') }));
  return HOOKS.map((hook) => {
    const names = hook.split('|');
    for (const name of names) {
      const declaration = new RegExp(`^export (?:const|function|class) ${name}\\b`, 'm');
      // The order of the files puts the agent before the cores.
      const home = files.find(({ text }) => declaration.test(text));
      if (home !== undefined) return `export { ${name} as ${names[0]} } from ${JSON.stringify(home.path)};`;
    }
    throw new Error(`The agent in ${tree} does not export ${names[0]}.`);
  }).join('\n');
}

/** Maps each `@muster/NAME` to its source in `tree`, because the links in `node_modules` lead to this checkout. */
function findLibraries(tree) {
  const sources = new Map();
  for (const file of globSync('libs/*/*/package.json', { cwd: tree })) {
    const { name, exports = {} } = JSON.parse(readFileSync(join(tree, file), 'utf8'));
    for (const [path, { '@muster/source': source }] of Object.entries(exports))
      if (source !== undefined) sources.set(name + path.slice(1), join(tree, dirname(file), source));
  }
  return sources;
}

/** Writes the bundle of `tree` to `file`. Packages of third parties come from the checkout at `root`. */
export async function bundleHooks(tree, root, file) {
  const libraries = findLibraries(tree);
  const build = await rolldown({
    input: ENTRY,
    platform: 'node',
    tsconfig: false,
    logLevel: 'silent',
    resolve: { extensionAlias: { '.js': ['.ts', '.js'] }, modules: ['node_modules', join(root, 'node_modules')] },
    plugins: [
      {
        name: 'hooks',
        resolveId: (id) => (id === ENTRY ? id : libraries.get(id)),
        load: (id) => (id === ENTRY ? writeEntry(tree) : undefined),
      },
    ],
  });
  await build.write({ file, format: 'esm', codeSplitting: false });
  await build.close();
}
