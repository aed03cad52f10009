/**
 * Writes small stores with the code of a past release, and what that code reads back from them. For their purpose and
 * how to add a format, see `integration-tests/testdata/format-1/README.md`.
 *
 *   node_modules/.bin/node tools/stored-data/write.mjs COMMIT FOLDER [coordinator]
 *
 * With `coordinator`, it writes only the Raft store and the saved state. Needs GNU tar, and for the other stores
 * PostgreSQL with pg_dump, and Redis.
 */
import { execFileSync } from 'node:child_process';
import crypto from 'node:crypto';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { constants, zstdCompressSync } from 'node:zlib';
import { pastRelease } from '../past-release.mjs';
import { writeBus } from './bus.mjs';
import { writeConsumer } from './consumer.mjs';
import { writeCoordinator } from './coordinator.mjs';
import { recordsOf } from './records.mjs';
import { writeServer } from './server.mjs';
import { writeShared } from './shared.mjs';
import { writeFollowed, writeView } from './small.mjs';
import { inRelease } from './kinds.mjs';

const [commit, folder, only] = process.argv.slice(2);
if (folder === undefined) throw new Error('name the commit of a release, and the folder for its stores');
if (only !== undefined && only !== 'coordinator') throw new Error(`'${only}' cannot be written alone: say coordinator`);
/** Levels of `expected.json` that have a line for each value. */
const LINES_DEEP = 4;

// Make the ids that stores generate reproducible.
let names = 0;
crypto.randomUUID = () => `00000000-0000-4000-8000-${String((names += 1)).padStart(12, '0')}`;
syncBuiltinESMExports();

const release = await pastRelease(commit);
const target = resolve(folder);
const work = mkdtempSync(join(tmpdir(), 'muster-stored-data-'));
const place = {
  release,
  /** Imports a file of the release. A file that has moved is named by all its paths, the newest first. */
  load: (...files) => {
    const paths = files.map((file) => inRelease(release, file));
    return import(pathToFileURL(paths.find((path) => existsSync(path)) ?? paths[0]).href);
  },
  work,
  folder: join(work, 'out'),
};
try {
  mkdirSync(place.folder);
  const coordinator = await writeCoordinator(place);
  const expected = { ...coordinator, ...(only === undefined && (await writeOthers(coordinator.raft.state))) };
  writeFileSync(join(place.folder, 'expected.json'), `${inLines(JSON.parse(JSON.stringify(expected)), LINES_DEEP)}\n`);
  keep(place.folder);
} finally {
  rmSync(work, { recursive: true, force: true });
}

async function writeOthers(state) {
  const records = await recordsOf(place.load);
  return {
    ...(await writeBus(place, records)),
    ...(await writeConsumer(place, records)),
    ...(await writeView(place, state)),
    ...(await writeFollowed(place)),
    ...(await writeShared(place)),
    ...(await writeServer(place)),
  };
}

/** Replaces the old test data. Folders become archives, which compress their empty and repeated parts. */
function keep(from) {
  mkdirSync(target, { recursive: true });
  for (const name of readdirSync(from)) {
    if (!statSync(join(from, name)).isDirectory()) {
      cpSync(join(from, name), join(target, name));
      continue;
    }
    const same = ['--sort=name', '--mtime=@0', '--owner=0', '--group=0', '--numeric-owner'];
    const archive = execFileSync('tar', [...same, '-C', from, '-c', name], { maxBuffer: 2 ** 30 });
    const params = {
      [constants.ZSTD_c_compressionLevel]: 22,
      [constants.ZSTD_c_windowLog]: 27,
      [constants.ZSTD_c_enableLongDistanceMatching]: 1,
    };
    writeFileSync(join(target, `${name}.tar.zst`), zstdCompressSync(archive, { params }));
  }
  for (const name of readdirSync(target))
    console.log(`${String(statSync(join(target, name)).size).padStart(9)}  ${name}`);
  if (!existsSync(join(target, 'README.md'))) console.log('Write a README.md beside them.');
}

/** JSON with a line for each value down to a depth, so that a difference can be read. */
function inLines(value, depth) {
  if (depth === 0 || typeof value !== 'object' || value === null) return JSON.stringify(value);
  const isList = Array.isArray(value);
  const inside = Object.entries(value).map(
    ([name, part]) => `${isList ? '' : `${JSON.stringify(name)}: `}${inLines(part, depth - 1)}`,
  );
  const [open, close] = isList ? '[]' : '{}';
  return inside.length === 0 ? open + close : `${open}\n${inside.join(',\n')}\n${close}`;
}
