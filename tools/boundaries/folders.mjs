/** Finds folders of a project that import each other. Files directly in `src` compose them, and do not count. */
import { posix } from 'node:path';

/** `libs/sdk/agent/src/lane` for any file below that folder. */
const folderOf = (file) => /^.*?\/src\/[^/]+(?=\/)/.exec(file)?.[0];

export class FolderImports {
  /** For each pair of folders, a file that imports. */
  #edges = new Map();

  add(file, specifier) {
    const [from, to] = [folderOf(file), folderOf(posix.join(posix.dirname(file), specifier))];
    if (from !== undefined && to !== undefined && from !== to) this.#edges.set(`${from} ${to}`, { from, to, file });
  }

  problems() {
    return [...this.#edges.values()].flatMap(({ from, to, file }) => {
      const back = this.#edges.get(`${to} ${from}`);
      return back !== undefined && from < to ? [`${from} and ${to} import each other: ${file}, ${back.file}`] : [];
    });
  }
}
