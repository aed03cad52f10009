/**
 * Adapts compiled code to a bundle, where neighbouring files and packages have other paths.
 *
 * Each adaptation names its file. The build fails if one no longer applies.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, relative, sep } from 'node:path';

/** Relative paths that change in the bundle. */
const MOVED = {
  'libs/sdk/agent/dist/engine/worker-program.js': ["'./worker-entry.js'", "'./agent-worker.js'"],
  'libs/adapters/raft-node/dist/driver/raft-thread.js': ["'./worker-entry.js'", "'./raft-worker.js'"],
  'apps/gateway/dist/threads/proxy-threads.js': ["'./worker-entry.js'", "'./proxy-worker.js'"],
  'apps/gateway/dist/page/page.module.js': ["'../../../dashboard/dist/web/'", "'./web/'"],
};
const REPLACED = {
  'apps/cli/dist/commands/run/preload-option.js':
    "import { join } from 'node:path'; export const preloadOption = () => `--require ${JSON.stringify(join(import.meta.dirname, 'register.cjs'))}`;",
  'libs/platform/service-host/dist/openapi/api-docs-assets.js':
    "import { join } from 'node:path'; export const assetsFolder = () => join(import.meta.dirname, 'swagger-ui');",
  'libs/adapters/messaging/dist/kafka/internals/quicken-kafkajs.js': 'export const quickenKafkajs = () => undefined;',
};
const KAFKA_PARTS = 'libs/adapters/messaging/dist/kafka/internals/replacements.js';

/** Bundlers follow `require`, but not `createRequire`. */
const REQUIRED = /createRequire\(import\.meta\.url\)\((['"][^'"]+['"])\)/g;
const REQUIRE = /^const require = createRequire\(import\.meta\.url\);$/m;

/** CommonJS has no top-level `await`. So what follows the imports of an entry becomes an async function. */
const inAsyncFunction = (code) => `${code.replace(/^(?:[^]*\nimport .*;|)/, '$& (async () => {')}\n})();`;

/** A rolldown plugin. Third-party code gets no source map, which is not worth its cost in every process. */
export function adaptations(root, entries) {
  const nameOf = (id) => relative(root, id).split(sep).join('/');
  const { REPLACEMENTS } = createRequire(import.meta.url)(join(root, KAFKA_PARTS));
  const pending = new Set(Object.keys({ ...MOVED, ...REPLACED, ...REPLACEMENTS }));
  return {
    name: 'muster',
    load: {
      filter: { id: /[\\/](apps|libs[\\/][^\\/]+)[\\/][^\\/]+[\\/]dist[\\/].*\.js$/ },
      handler(id) {
        const name = nameOf(id);
        if (name in REPLACED) {
          pending.delete(name);
          return { code: REPLACED[name], map: { mappings: '' } };
        }
        const code = readFileSync(id, 'utf8').replace(/\n\/\/# sourceMappingURL=\S+\s*$/, '\n');
        return { code, map: JSON.parse(readFileSync(`${id}.map`, 'utf8')) };
      },
    },
    transform(code, id) {
      const name = nameOf(id);
      let text = code.replace(REQUIRED, 'require($1)').replace(REQUIRE, '');
      if (entries.includes(name) && text.includes('await ')) text = inAsyncFunction(text);
      if (name in MOVED && text.includes(MOVED[name][0])) {
        pending.delete(name);
        text = text.replace(...MOVED[name]);
      }
      const part = name.replace('node_modules/', '');
      if (part in REPLACEMENTS) {
        pending.delete(part);
        text += `\nmodule.exports = require(${JSON.stringify(join(root, KAFKA_PARTS))}).REPLACEMENTS['${part}'](module.exports);\n`;
      }
      if (name.includes('node_modules/')) return { code: text, map: { mappings: '' } };
      // Edits stay within their lines, so line numbers in source maps remain valid.
      return text === code ? null : { code: text, map: null };
    },
    buildEnd() {
      if (pending.size > 0)
        throw new Error(`no longer as tools/bundle/adapt.mjs knows them: ${[...pending].join(', ')}`);
    },
    generateBundle(_options, files) {
      for (const file of Object.values(files)) if (file.type === 'chunk') file.code = inAscii(file.code);
    },
  };
}

/** V8 stores a source at two bytes per character if even one lies outside Latin-1. */
export const inAscii = (code) => code.replace(/[^\0-\x7f]/g, escaped);

const escaped = (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`;
