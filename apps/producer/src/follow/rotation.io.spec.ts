/** A rotation between the listing of a folder and the look at its files. */
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import * as files from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const afterListing: (() => void)[] = [];
(
  import.meta as unknown as { jest: { unstable_mockModule(name: string, make: () => object): void } }
).jest.unstable_mockModule('node:fs/promises', () => ({
  ...files,
  readdir: (folder: string) => files.readdir(folder).finally(afterListing.shift()),
}));
const { factsOf, fileAfter, findFile } = await import('./rotation.js');

let folder: string;
let path: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'muster-rotation-'));
  path = join(folder, 'app.log');
  writeFileSync(`${path}.1`, 'first\n');
  writeFileSync(path, 'second\n');
  afterListing.push(() => {
    renameSync(path, `${path}.2`);
    writeFileSync(path, 'third\n');
  });
});
afterEach(() => rmSync(folder, { recursive: true }));

test('the next file is not skipped for its successor', async () => {
  const done = { ...(await factsOf(`${path}.1`))!, modifiedUnixNs: 0n };
  expect(await fileAfter(path, done)).toMatchObject({ path: `${path}.2` });
});

test('the file that was being read is not taken for gone', async () => {
  const place = { ...(await factsOf(path))!, offset: 0, head: Buffer.alloc(0), anchor: Buffer.alloc(0) };
  expect(await findFile(path, place)).toMatchObject({ path: `${path}.2` });
});
