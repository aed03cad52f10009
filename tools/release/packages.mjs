/**
 * Packs `@muster/agent` and `@muster/contracts`, which a user's service installs to become a member.
 *
 *   npm run packages -- FOLDER     writes muster-agent-VERSION.tgz and muster-contracts-VERSION.tgz there
 *
 * A package holds code, declarations, README and licence. The dependency between the two is pinned, so that npm never
 * substitutes an unrelated package of that name.
 */
import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { npmPack } from './npm-pack.mjs';
import { statedVersion } from './version.mjs';
import { libraryFolder } from '../workspace.mjs';

const PACKAGES = ['contracts', 'agent'];
/** Private libraries: a package that uses one gets a copy in `dist/NAME`. */
const PRIVATE = [
  'base',
  'consumption',
  'counting',
  'leases',
  'leasing',
  'membership',
  'net',
  'prober',
  'sqlite-files',
  'wording',
];
/** The bus changes kafkajs in memory, so its package brings a copy that the application does not share. */
const OWN_COPIES = ['kafkajs'];
const OF_THE_WORKSPACE = ['private', 'files', 'scripts', 'devDependencies', 'nx'];

/** Resolves with what npm says of each package: its file name, size and files. */
export async function packPackages(root, folder, version = statedVersion(root), names = PACKAGES) {
  const drafts = mkdtempSync(join(tmpdir(), 'muster-packages-'));
  try {
    mkdirSync(folder, { recursive: true });
    for (const name of names) draft(root, name, join(drafts, name), version);
    return await npmPack(
      names.map((name) => join(drafts, name)),
      folder,
    );
  } finally {
    rmSync(drafts, { recursive: true, force: true });
  }
}

function draft(root, name, folder, version) {
  const source = libraryFolder(root, name);
  const manifest = JSON.parse(readFileSync(join(source, 'package.json'), 'utf8'));
  mkdirSync(folder);
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifestFor(manifest, version), null, 2)}\n`);
  copyFileSync(join(source, 'README.md'), join(folder, 'README.md'));
  copyFileSync(join(root, 'LICENSE'), join(folder, 'LICENSE'));
  const dist = join(folder, 'dist');
  copyCompiled(source, dist, dist);
  for (const copied of ownCopiesOf(manifest))
    cpSync(join(root, 'node_modules', copied), join(folder, 'node_modules', copied), { recursive: true });
  for (const library of privateOf(root, name)) copyCompiled(libraryFolder(root, library), join(dist, library), dist);
}

/** The private libraries that a library uses, directly or through each other. */
function privateOf(root, name) {
  const { dependencies = {} } = JSON.parse(readFileSync(join(libraryFolder(root, name), 'package.json'), 'utf8'));
  const direct = PRIVATE.filter((library) => `@muster/${library}` in dependencies);
  return new Set(direct.flatMap((library) => [library, ...privateOf(root, library)]));
}

const ownCopiesOf = ({ dependencies }) => OWN_COPIES.filter((name) => name in dependencies);

function copyCompiled(source, folder, dist) {
  for (const file of compiledFiles(source)) {
    const target = join(folder, file);
    const pathTo = (library) => relative(dirname(target), join(dist, library)).replaceAll(sep, '/');
    const text = readFileSync(join(source, 'dist', file), 'utf8')
      // Source maps lead to sources that are not in the package.
      .replace(/\n\/\/# sourceMappingURL=\S+\s*$/, '\n')
      .replaceAll(/'@muster\/([\w-]+)'/g, (named, library) =>
        PRIVATE.includes(library) ? `'./${pathTo(library)}/index.js'` : named,
      );
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, text);
  }
}

function manifestFor(manifest, version) {
  const kept = Object.entries(manifest).filter(([key]) => !OF_THE_WORKSPACE.includes(key));
  const { types, default: main } = manifest.exports['.'];
  const dependencies = Object.entries(manifest.dependencies)
    .filter(([name]) => !PRIVATE.includes(name.replace('@muster/', '')))
    .map(([name, range]) => [name, name.startsWith('@muster/') ? version : range]);
  return {
    ...Object.fromEntries(kept),
    version,
    license: 'Apache-2.0',
    exports: { '.': { types, default: main } },
    dependencies: Object.fromEntries(dependencies),
    ...(ownCopiesOf(manifest).length > 0 && { bundleDependencies: ownCopiesOf(manifest) }),
  };
}

/** Compiled files whose source still exists: the compiler does not delete stale output. */
function compiledFiles(source) {
  return readdirSync(join(source, 'dist'), { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.(js|d\.ts)$/.test(file))
    .filter((file) => existsSync(join(source, 'src', file.replace(/\.(js|d\.ts)$/, '.ts'))))
    .toSorted();
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const [folder] = process.argv.slice(2);
  if (folder === undefined) {
    console.error('npm run packages -- FOLDER: name the folder that the packages are to be written to');
    process.exit(2);
  }
  for (const { filename } of await packPackages(resolve(import.meta.dirname, '..', '..'), folder))
    console.log(join(folder, filename));
}
