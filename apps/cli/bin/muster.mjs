#!/usr/bin/env node
/**
 * The `muster` on the PATH: finds the command line, bundled in a package or compiled in a checkout, and a Node that can
 * run it. Committed, so that npm can link it before anything is compiled.
 */
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const NODE_MAJOR_TO_RUN = 24;
const bundled = new URL('../services/muster.js', import.meta.url);
const main = existsSync(bundled) ? bundled : new URL('../dist/main.js', import.meta.url);
const packagedNode = findPackagedNode();

/** Resolves the package itself, because npm 9 unpacks it without linking its binary. */
function findPackagedNode() {
  try {
    const manifest = createRequire(import.meta.url).resolve(`node-${process.platform}-${process.arch}/package.json`);
    const program = join(dirname(manifest), 'bin', 'node');
    return existsSync(program) ? program : undefined;
  } catch {
    // There is none for this machine, or optional packages were left out.
    return undefined;
  }
}

if (!existsSync(main)) {
  console.error(
    'muster: not compiled yet. Run `npm start` (starts a cluster) or `npm run build` in the root of the repository once.',
  );
  process.exit(1);
}
if (Number(process.versions.node.split('.')[0]) >= NODE_MAJOR_TO_RUN) {
  await import(main.href);
} else if (packagedNode !== undefined) {
  const child = spawn(packagedNode, [fileURLToPath(main), ...process.argv.slice(2)], {
    stdio: 'inherit',
    // So that hints name the command that was called.
    argv0: process.argv[1],
  });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT', 'SIGUSR1', 'SIGUSR2']) {
    // A terminal sends Ctrl-C to the child as well; sending it twice would read as "stop at once".
    process.on(signal, () => {
      if (signal !== 'SIGINT' || !process.stdin.isTTY) child.kill(signal);
    });
  }
  child.on('error', (error) => {
    console.error(`muster: cannot run ${packagedNode}: ${error.message}`);
    process.exit(1);
  });
  child.on('close', (code, signal) => process.exit(code ?? (signal === 'SIGINT' ? 130 : 143)));
} else {
  console.error(
    `muster: runs on Node ${NODE_MAJOR_TO_RUN}; this is ${process.versions.node}, and no packaged one is installed. Install Node ${NODE_MAJOR_TO_RUN} from https://nodejs.org, or, on Linux, install Muster with its optional packages.`,
  );
  process.exit(1);
}
