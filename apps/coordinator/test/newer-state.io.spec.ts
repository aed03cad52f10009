/** A release that is older than the agreed state does not start on it, and says so in a line. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { endAll, start } from '../testing/coordinator-app.js';
import { MemoryBus } from '../testing/memory-bus.js';

const dataDir = mkdtempSync(join(tmpdir(), 'muster-newer-'));
afterEach(endAll);
afterAll(() => rmSync(dataDir, { recursive: true }));

test('the folder of a newer release is left as it is, and the way back is in the reason', async () => {
  const env = { MUSTER_NODE_DATA_DIR: dataDir };
  await (await start(new MemoryBus(), env)).close();
  const path = join(dataDir, 'c1', 'raft.sqlite');
  const store = new DatabaseSync(path);
  store.exec("UPDATE meta SET value = '9' WHERE name = 'format'");
  store.close();
  const before = readFileSync(path);
  await expect(start(new MemoryBus(), env)).rejects.toMatchObject({
    code: 'RAFT_MEMBER_FAILED',
    message: expect.stringMatching(
      /^the Raft store .*raft\.sqlite cannot be opened: the agreed state has version 9, and this release reads it up to version 7: start the newer release again, see docs\/operating\/upgrades\.md$/,
    ),
  });
  expect(readFileSync(path).equals(before)).toBe(true);
});
