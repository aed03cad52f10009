/** Bundles the preload as one CommonJS file that needs nothing beside it. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { rolldown } from 'rolldown';
import { inAscii } from '../bundle/adapt.mjs';
import { libraryFolder } from '../workspace.mjs';
import { bundleAgent } from './agent-bundle.mjs';
import { licencesOf, packagesIn } from './licences.mjs';

/** Every thread of every Node process that inherits NODE_OPTIONS runs this, whatever its version. */
const ENTRY = `if (require('worker_threads').isMainThread) {
  if (parseInt(process.versions.node, 10) >= 20) require('./register.cjs');
  else console.error('muster: not joining: the agent needs Node 20 or later; this is Node ' + process.versions.node);
}`;

/** The global `performance` is a getter, which each request would call many times. */
const CLOCK = "const { performance } = require('perf_hooks');";

/** The chunks of the agent are bundled once more, so that each still runs only at its first `require`. */
export async function bundlePreload(root, file) {
  // Inside the checkout, where zod is found.
  mkdirSync(join(root, 'dist'), { recursive: true });
  const folder = mkdtempSync(join(root, 'dist', 'preload-'));
  try {
    await bundleAgent(root, folder, ['register']);
    writeFileSync(join(folder, 'entry.cjs'), ENTRY);
    // From the ES modules, so that the unused parts of zod are left out.
    const contracts = await inOneFile(folder, join(libraryFolder(root, 'contracts'), 'dist', 'index.js'), {
      minify: true,
    });
    writeFileSync(join(folder, 'contracts.cjs'), asText(contracts.code));
    // Not minified: Node prints the line from which an uncaught error was thrown.
    const { code, modules } = await inOneFile(folder, 'entry.cjs', { minify: false, intro: CLOCK });
    const ofAgent = readFileSync(join(folder, 'LICENCES.txt'), 'utf8');
    const ofOthers = licencesOf(packagesIn(Object.keys({ ...modules, ...contracts.modules })));
    const licences = `${ofAgent}\n${ofOthers}`.replaceAll(/^/gm, '// ');
    writeFileSync(file, inAscii(`// The preload of muster-agent. Apache-2.0.\n${code}\n${licences}\n`));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** The schemas only explain an invalid setting. V8 skips a string much faster than the code of zod. */
const asText = (code) =>
  `require('node:vm').compileFunction(${JSON.stringify(inAscii(code))}, ['module', 'exports', 'require'])(module, exports, require);`;

async function inOneFile(cwd, input, options) {
  // Only options that the preload never sets would load these two.
  const bundle = await rolldown({ input, cwd, platform: 'node', external: ['kafkajs', 'prom-client'] });
  const { output } = await bundle.generate({
    format: 'cjs',
    strict: true,
    comments: false,
    codeSplitting: false,
    ...options,
  });
  await bundle.close();
  return output[0];
}
