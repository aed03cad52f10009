/** The resolver beside `getaddrinfo`, on a real name server. Needs Linux, and the right to make namespaces. */
import { execFile, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

const PROGRAM = join(import.meta.dirname, '../../testing/names-in-namespace.mjs');
const APART = ['--map-root-user', '--net', '--mount'];
const canRun = process.env['CI'] !== undefined || spawnSync('unshare', [...APART, 'ip', 'link']).status === 0;
const NAMES = [
  'shop',
  'SHOP',
  'mail.test',
  'api.example.com',
  'api.example.com.',
  'listed',
  'alias',
  'broken',
  'nobody',
];

async function resolveUnder(resolvConf: string): Promise<{ ours: object; system: object; waiting: boolean }> {
  const folder = mkdtempSync(join(tmpdir(), 'muster-names-'));
  try {
    writeFileSync(join(folder, 'resolv.conf'), `nameserver 127.0.0.1\n${resolvConf}\n`);
    writeFileSync(join(folder, 'hosts'), '# 10.9.9.9 shop\n10.1.1.1\tListed alias # nobody\n');
    const setUp =
      'ip link set lo up; mount --bind hosts /etc/hosts; mount --bind resolv.conf /etc/resolv.conf; exec "$@"';
    const command = [...APART, 'sh', '-ec', setUp, 'sh', process.execPath, PROGRAM, ...NAMES];
    const { stdout } = await promisify(execFile)('unshare', command, { cwd: folder, timeout: 20_000 });
    return JSON.parse(stdout) as Awaited<ReturnType<typeof resolveUnder>>;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

(canRun ? describe : describe.skip)('beside twenty silent names', () => {
  test.each([
    ['Kubernetes', 'search prod.svc.cluster.local svc.cluster.local cluster.local\noptions ndots:5', ['10.0.0.1']],
    ['Docker', 'search .\noptions ndots:0', 'ENOTFOUND'],
    ['a host with a domain', 'search other.example\ndomain prod.svc.cluster.local', ['10.0.0.1']],
  ])('as on %s, names resolve like those of the system, and none waits', async (_, conf, shop) => {
    const { ours, system, waiting } = await resolveUnder(conf);
    expect(ours).toEqual(system);
    expect(ours).toMatchObject({ shop, alias: ['10.1.1.1'], 'api.example.com': ['10.0.0.3'], nobody: 'ENOTFOUND' });
    expect(waiting).toBe(true);
  });
});
