/** Bundles the preload as one CommonJS file that needs nothing beside it. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { rolldown } from 'rolldown';
import { inAscii } from '../bundle/adapt.mjs';
import { bundleAgent } from './agent-bundle.mjs';
import { licencesOf, packagesIn } from './licences.mjs';

/** Every thread of every Node process that inherits NODE_OPTIONS runs this, whatever its version. */
const ENTRY = `if (require('worker_threads').isMainThread) {
  if (parseInt(process.versions.node, 10) >= 20) require('./register.cjs');
  else console.error('muster: not joining: the agent needs Node 20 or later; this is Node ' + process.versions.node);
}`;

/** The chunks of the agent are bundled once more, so that each still runs only at its first `require`. */
export async function bundlePreload(root, file) {
  // Inside the checkout, where zod is found.
  mkdirSync(join(root, 'dist'), { recursive: true });
  const folder = mkdtempSync(join(root, 'dist', 'preload-'));
  try {
    await bundleAgent(root, folder, ['register', 'contracts']);
    writeFileSync(join(folder, 'entry.cjs'), ENTRY);
    // Only options that the preload never sets would load these two.
    const external = ['kafkajs', 'prom-client'];
    const bundle = await rolldown({ input: 'entry.cjs', cwd: folder, platform: 'node', external });
    // Not minified: Node prints the line from which an uncaught error was thrown.
    const { output } = await bundle.generate({ format: 'cjs', strict: true, comments: false, codeSplitting: false });
    await bundle.close();
    const [{ code, modules }] = output;
    const licences = licencesOf(packagesIn(Object.keys(modules))).replaceAll(/^/gm, '// ');
    writeFileSync(file, inAscii(`// The preload of muster-agent. Apache-2.0.\n${code}\n${licences}\n`));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
