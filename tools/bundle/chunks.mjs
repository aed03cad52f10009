/**
 * Keeps code that a start does not run out of the chunks that it loads, because every process holds their source in
 * memory. It only chooses files and chunks: no library is changed.
 */
import { join } from 'node:path';

/** Packages that are required inside a function. A bundler would put them in the chunk of their caller. */
const ON_DEMAND = /^(yaml|kafkajs|light-my-request|@fastify\/(ajv|fast-json-stringify)-compiler)$/;

/** A rolldown plugin. */
export const chunking = (root) => ({
  name: 'chunks',
  resolveId: {
    filter: { id: [ON_DEMAND, /^rxjs(\/operators)?$/] },
    handler(id, importer, { kind }) {
      // Under Node, rxjs resolves to CommonJS, from which unused operators cannot be dropped. This is its ES build.
      if (id.startsWith('rxjs'))
        return this.resolve(join(root, 'node_modules', id.replace('rxjs', 'rxjs/dist/esm'), 'index.js'));
      if (kind !== 'require-call') return null;
      const fileName = `${id.replace(/.*\//, '')}-on-demand.js`;
      this.emitFile({ type: 'chunk', id, importer, fileName });
      return { id: `./${fileName}`, external: true };
    },
  },
});
