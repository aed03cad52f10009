/** Holds the built web page in memory, with its precompressed files. Reloads after a new build. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { extname, join } from 'node:path';
import type { Encoding } from '@muster/service-host';

export interface PageFile {
  readonly type: string;
  /** Digest of the uncompressed bytes. */
  readonly digest: string;
  readonly plain: Buffer;
  readonly compressed: Readonly<Partial<Record<Encoding, Buffer>>>;
}

const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
};
const ENDINGS = { br: '.br', gzip: '.gz' } as const;

export class PageFiles {
  private files: ReadonlyMap<string, PageFile> = new Map();
  private builtMs = 0;

  constructor(private readonly folder: string) {}

  /** The HTML document for that path below the page's; null while the page is not built. */
  document(path: string): PageFile | null {
    this.refresh();
    return this.files.get(path === 'help' ? 'help.html' : 'index.html') ?? null;
  }

  /** `name` is relative to the folder, with slashes. */
  asset(name: string): PageFile | null {
    this.refresh();
    return this.files.get(name) ?? null;
  }

  /** A build writes `index.html.br` last. While it is missing, the previous page is served. */
  private refresh(): void {
    const builtMs = statSync(join(this.folder, 'index.html.br'), { throwIfNoEntry: false })?.mtimeMs;
    if (builtMs === undefined || builtMs === this.builtMs) return;
    this.files = readFiles(this.folder);
    this.builtMs = builtMs;
  }
}

/** The document for a gateway below a path of a proxy. The scripts find that path in their own URL. */
export function below(prefix: string, document: PageFile): PageFile {
  if (prefix === '') return document;
  const plain = Buffer.from(document.plain.toString().replaceAll(/ (src|href)="\//g, ` $1="${prefix}/`));
  return { type: document.type, digest: digestOf(plain), plain, compressed: {} };
}

const digestOf = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('base64url').slice(0, 22);

function readFiles(folder: string): Map<string, PageFile> {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  const files = new Map<string, PageFile>();
  for (const name of names) {
    const type = TYPES[extname(name)];
    if (type === undefined) continue;
    const plain = readFileSync(join(folder, name));
    const compressed = Object.entries(ENDINGS)
      .filter(([, ending]) => names.includes(name + ending))
      .map(([encoding, ending]) => [encoding, readFileSync(join(folder, name + ending))]);
    files.set(name.replaceAll('\\', '/'), {
      type,
      digest: digestOf(plain),
      plain,
      compressed: Object.fromEntries(compressed) as PageFile['compressed'],
    });
  }
  return files;
}
