/**
 * Takes the picture of the overview that the README shows: from a local cluster of its own, in which a member was
 * killed, another stands still, and a third is drained.
 *
 *     npm run build && node apps/dashboard/testing/screenshot.ts FILE.png
 */
import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { launch } from '@muster/testing';
import { launch as launchBrowser } from './browser.ts';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const PORT_OFFSET = 3000;
const GATEWAY = `http://127.0.0.1:${8080 + PORT_OFFSET}`;
const COORDINATORS = [8081, 8181, 8281].map((port) => `http://127.0.0.1:${port + PORT_OFFSET}`);
const FIRST_MEMBER_PORT = 12_500;
const SERVICES = ['billing', 'catalog', 'orders', 'search'];
const ZONES = ['zone-a', 'zone-b', 'zone-c'];
const PER_ZONE = 2;
const SIZE = { width: 1280, height: 860 };
const WAIT_MS_MAX = 180_000;

const [file] = process.argv.slice(2);
if (file === undefined) {
  console.error('name the file that the picture goes to');
  process.exit(2);
}

interface Status {
  readonly membership: Record<string, { readonly status: string }>;
}

async function until(what: string, holds: () => Promise<boolean>): Promise<void> {
  for (const endMs = performance.now() + WAIT_MS_MAX; !(await holds().catch(() => false));) {
    if (performance.now() > endMs) throw new Error(`waited in vain for ${what}`);
    await new Promise((wake) => setTimeout(wake, 200));
  }
}

const statusOf = async (nodeId: string): Promise<string | undefined> =>
  ((await (await fetch(`${GATEWAY}/cluster/status`)).json()) as Status).membership[nodeId]?.status;

const folder = mkdtempSync(join(tmpdir(), 'muster-picture-'));
const cluster = launch(
  process.execPath,
  [
    join(ROOT, 'tools', 'run.cjs'),
    'up',
    '--gateways',
    '2',
    '--port-offset',
    String(PORT_OFFSET),
    '--data',
    join(folder, 'data'),
  ],
  { stdio: 'ignore' },
);
const members = new Map<string, ChildProcess>();
try {
  await until('the cluster', async () => (await fetch(`${GATEWAY}/cluster/status`)).ok);
  for (const service of SERVICES)
    for (const [at, zone] of Array.from({ length: PER_ZONE }, () => ZONES)
      .flat()
      .entries()) {
      const nodeId = `${service}-${at + 1}`;
      const program = join(ROOT, 'integration-tests', 'lib', 'embedding-service.mjs');
      const args = [program, ROOT, nodeId, String(FIRST_MEMBER_PORT + members.size), ...COORDINATORS];
      const env = { ...process.env, SERVICE: service, ZONE: zone };
      members.set(nodeId, launch(process.execPath, args, { stdio: 'ignore', env }));
      await until(nodeId, async () => (await statusOf(nodeId)) === 'HEALTHY');
    }
  await fetch(`${GATEWAY}/cluster/members/search-3/drain`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ reason: 'new kernel' }),
  });
  members.get('billing-4')?.kill('SIGKILL');
  members.get('orders-2')?.kill('SIGSTOP');
  await until(
    'both to be missed',
    async () => (await Promise.all([statusOf('billing-4'), statusOf('orders-2')])).join() === 'DOWN,SUSPECT',
  );
  const browser = await launchBrowser();
  const page = await browser.newPage({ viewport: SIZE, colorScheme: 'light' });
  await page.goto(`${GATEWAY}/ui/`);
  await page
    .getByRole('link', { name: /^orders-2/ })
    .first()
    .waitFor();
  await page.getByText('billing-4 crashed').waitFor();
  await page.screenshot({ path: file });
  await browser.close();
} finally {
  for (const member of members.values()) member.kill('SIGKILL');
  cluster.kill('SIGINT');
  await new Promise((resolve) => cluster.once('exit', resolve));
  rmSync(folder, { recursive: true, force: true });
}
