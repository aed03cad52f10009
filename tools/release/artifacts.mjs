/**
 * Makes everything that a release consists of: packages, chart and image, lists of what they contain, and checksums.
 *
 *   npm run artifacts -- FOLDER [--no-image] [--registry HOST/PATH]
 *
 * With a registry, the image is tagged for it, and the chart names it. Nothing is pushed.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { contentsOf } from './contents.mjs';
import { packPackages } from './packages.mjs';
import { packStandalone } from './standalone.mjs';
import { statedVersion } from './version.mjs';

const CHECKSUMS = 'SHA256SUMS';
/** `@muster/agent` packs to the same file name as `muster-agent`. */
const SCOPED = 'scoped';
const TOOLS_OF_TESTS = ['jest', 'testcontainers', 'playwright-core', 'fast-check'];
const BUILD_MS_MAX = 30 * 60_000;
const COMMAND_MS_MAX = 120_000;

/** One line for each program that is needed and does not answer. */
export function missingPrograms({ withImage }) {
  const fails = (program, arg) => spawnSync(program, [arg], { timeout: COMMAND_MS_MAX }).status !== 0;
  return [
    ...(fails('helm', 'version') ? ['the chart needs `helm` on the PATH'] : []),
    ...(withImage && fails('docker', 'info') ? ['the image needs a running Docker: `docker info` fails'] : []),
  ];
}

/** Resolves with the name and size of each file that was written to `folder`. */
export async function writeArtifacts(root, folder, { version, withImage = true, registry }) {
  const repository = registry === undefined ? 'muster' : `${registry}/muster`;
  const standalone = await packStandalone(root, folder, version);
  const scoped = await packPackages(root, join(folder, SCOPED), version);
  const list = (name, type, packages) => {
    const file = `${name}-${version}.cdx.json`;
    writeFileSync(join(folder, file), `${JSON.stringify(contentsOf({ name, version, type }, packages), null, 2)}\n`);
    return file;
  };
  const files = [
    ...standalone.flatMap(({ name, filename, bundled, installed }) => [
      filename,
      list(name, 'library', [...bundled, ...installed]),
    ]),
    ...scoped.map(({ filename }) => `${SCOPED}/${filename}`),
    packChart(root, folder, { version, repository }),
  ];
  if (withImage) {
    // The image has the same bundle of services as that package.
    const { bundled } = standalone.find(({ name }) => name === 'muster-cluster');
    files.push(list('muster-image', 'container', [...bundled, ...buildImage(root, `${repository}:${version}`)]));
  }
  files.sort((a, b) => (a < b ? -1 : 1));
  const sumOf = (file) =>
    createHash('sha256')
      .update(readFileSync(join(folder, file)))
      .digest('hex');
  writeFileSync(join(folder, CHECKSUMS), files.map((file) => `${sumOf(file)}  ${file}\n`).join(''));
  return [...files, CHECKSUMS].map((filename) => ({ filename, size: statSync(join(folder, filename)).size }));
}

function packChart(root, folder, { version, repository }) {
  const draft = mkdtempSync(join(tmpdir(), 'muster-chart-'));
  try {
    cpSync(join(root, 'kubernetes', 'chart'), draft, { recursive: true });
    const values = readFileSync(join(draft, 'values.yaml'), 'utf8');
    writeFileSync(
      join(draft, 'values.yaml'),
      values.replace(/(?<=^ {2}repository: )muster$/m, () => repository),
    );
    const versions = ['--version', version, '--app-version', version];
    execFileSync('helm', ['package', draft, ...versions, '--destination', folder], { timeout: COMMAND_MS_MAX });
    return `muster-${version}.tgz`;
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}

/** Returns the packages that are installed in the image. */
function buildImage(root, tag) {
  const build = ['build', '--file', join('docker', 'Dockerfile'), '--tag', tag, '.'];
  execFileSync('docker', build, { cwd: root, stdio: ['ignore', 'inherit', 'inherit'], timeout: BUILD_MS_MAX });
  const input = readFileSync(join(import.meta.dirname, 'image-contents.cjs'));
  const run = ['run', '--rm', '--interactive', '--network', 'none', tag, 'node', '--input-type=commonjs', '-'];
  const packages = JSON.parse(execFileSync('docker', run, { input, encoding: 'utf8', timeout: COMMAND_MS_MAX }));
  const stray = packages.find(({ name }) => TOOLS_OF_TESTS.includes(name));
  if (stray !== undefined)
    throw new Error(`the image contains ${stray.name}, which only tests need: see \`npm explain ${stray.name}\``);
  return packages;
}

async function main() {
  const options = { image: { type: 'boolean', default: true }, registry: { type: 'string' } };
  const { values, positionals } = parseArgs({ options, allowPositionals: true, allowNegative: true });
  if (positionals.length !== 1)
    throw new Error('name one folder: npm run artifacts -- FOLDER [--no-image] [--registry HOST/PATH]');
  const wanted = { withImage: values.image, registry: values.registry };
  const missing = missingPrograms(wanted);
  if (missing.length > 0) throw new Error(missing.join('; '));
  const root = resolve(import.meta.dirname, '..', '..');
  const files = await writeArtifacts(root, resolve(positionals[0]), { version: statedVersion(root), ...wanted });
  for (const { filename, size } of files)
    console.log(`${join(positionals[0], filename)}  ${Math.ceil(size / 1000)} kB`);
}

if (process.argv[1] === fileURLToPath(import.meta.url))
  await main().catch((error) => {
    console.error(`npm run artifacts: ${error.message}`);
    process.exitCode = 1;
  });
