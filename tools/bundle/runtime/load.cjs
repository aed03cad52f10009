/**
 * Loads the chunks of a bundle with the bytecode that `warm-up.mjs` recorded for the program.
 *
 * Node's own compile cache holds only the top level of each file, stays in memory, and is written when a process exits.
 * This one holds every function that a start runs, and a running service only reads it. V8 rejects bytecode that was
 * made with other flags, and then compiles the source.
 */
'use strict';
const { mkdirSync, readFileSync, renameSync, writeFileSync } = require('node:fs');
const { join } = require('node:path');
const { Script } = require('node:vm');
const { mapStackTraces } = require('./stack-traces.cjs');

const CHUNK = /^\.\/[^/]+\.js$/;
/** Modules of Node that are always imported, but that some processes never use. Each takes about a megabyte. */
const ON_FIRST_USE = /^(node:)?(http2|https|tls)$/;
const RECORD_EVERY_MS = 500;
const debug = require('node:util').debuglog('muster-bundle');

mapStackTraces(__dirname);

/** Runs the chunk `entry` as the program of this thread. */
module.exports = function run(program, entry) {
  const cache = join(__dirname, 'bytecode', `${process.version}-${process.platform}-${process.arch}`, program);
  const modules = new Map();
  const scripts = process.env.RECORD_MUSTER_BYTECODE === undefined ? null : recordInto(cache);
  const load = Object.assign((name) => (CHUNK.test(name) ? chunk(name).exports : external(name)), require);

  function chunk(name) {
    if (modules.has(name)) return modules.get(name);
    const filename = join(__dirname, name);
    const script = new Script(readFileSync(filename, 'latin1'), { filename, cachedData: bytecodeIn(cache, name) });
    debug('%s %s: %s', program, name, script.cachedDataRejected === false ? 'bytecode' : 'compiled');
    scripts?.set(name, script);
    const module = { exports: {} };
    modules.set(name, module);
    try {
      script.runInThisContext()(module.exports, load, module, filename, __dirname);
    } catch (error) {
      // Like `require`: the next attempt must not get half a module.
      modules.delete(name);
      throw error;
    }
    return module;
  }

  chunk(entry);
};

function external(name) {
  if (!ON_FIRST_USE.test(name)) return require(name);
  const traps = {
    get: (_, key) => require(name)[key],
    // `import()` and `import * as` copy the properties.
    ownKeys: () => Object.keys(require(name)),
    getOwnPropertyDescriptor: (_, key) =>
      Object.hasOwn(require(name), key)
        ? { get: () => require(name)[key], enumerable: true, configurable: true }
        : undefined,
  };
  return new Proxy({}, traps);
}

function bytecodeIn(cache, name) {
  try {
    return readFileSync(join(cache, `${name}.bin`));
  } catch {
    // The warm-up did not load this chunk, or ran on another Node.
    return undefined;
  }
}

/** Returns a map for the scripts to record. SIGUSR2 ends a warm-up. Workers get no signals and record repeatedly. */
function recordInto(cache) {
  const scripts = new Map();
  const record = () => {
    mkdirSync(cache, { recursive: true });
    for (const [name, script] of scripts) {
      const part = join(cache, `${process.pid}.part`);
      writeFileSync(part, script.createCachedData());
      renameSync(part, join(cache, `${name}.bin`));
    }
  };
  if (require('node:worker_threads').isMainThread) {
    process.on('SIGUSR2', () => {
      record();
      setImmediate(() => process.kill(process.pid, 'SIGKILL'));
    });
  } else {
    setImmediate(record);
    setInterval(record, RECORD_EVERY_MS).unref();
  }
  return scripts;
}
