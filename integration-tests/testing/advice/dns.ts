import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatDnsPodsCommand, formatLookupCommand } from '@muster/report-texts';
import { scratchFolder } from '@muster/test-cluster';
import { eventually, freePort, programIn, TestAuthority, TestProcess } from '@muster/testing';
import { afterTest, pasteIntoShell, type Suite } from './suite.js';

export const LOOKUP: Suite = {
  title: 'getent looks a host up',
  commands: ['dns-lookup'],
  async run(copy) {
    expect(await pasteIntoShell(copy(formatLookupCommand('localhost'))[0])).toMatch(/^(?:127\.0\.0\.1|::1) +localhost/);
  },
};

export const DNS_PODS: Suite = {
  title: "kubectl lists the DNS pods for a user who may list kube-system's pods",
  commands: ['dns-pods'],
  async run(copy) {
    const runAs = await startApiServer();
    const kubectl = (args: string): Promise<string> => runAs('admin', `kubectl -n kube-system ${args}`);
    await eventually(
      'the API server has started',
      () => kubectl('run coredns --image=coredns --labels=k8s-app=kube-dns'),
      (output) => output.includes('pod/coredns created'),
      120_000,
    );
    await kubectl('run other --image=other');

    const [command = ''] = copy(formatDnsPodsCommand());
    expect(await runAs('ada', command)).toContain('Forbidden');
    await kubectl('create role lister --verb=list --resource=pods');
    await kubectl('create rolebinding ada --role=lister --user=ada');
    await eventually(
      'only the DNS pod is listed',
      () => runAs('ada', command),
      (output) => /^NAME.*\ncoredns .*\n$/.test(output),
    );
  },
};

/** Starts Kubernetes' API server without any node. Returns a function that runs a command as one of its users. */
async function startApiServer(): Promise<(user: 'admin' | 'ada', command: string) => Promise<string>> {
  const folder = scratchFolder('kubernetes');
  afterTest(() => rmSync(folder, { recursive: true, force: true }));
  const start = (program: string, options: Readonly<Record<string, string | number>>): void => {
    if (programIn(program, process.env) === null)
      throw new Error(`no ${program} on the PATH (conda-forge: kubernetes-server and etcd)`);
    const args = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
    const server = new TestProcess(program, args, { cwd: folder });
    afterTest(() => server.kill());
  };
  const authority = await TestAuthority.create(folder);
  const { certFile, keyFile } = await authority.issue('kubernetes');
  const [etcd, port] = [`http://127.0.0.1:${await freePort()}`, await freePort()];
  writeFileSync(join(folder, 'tokens'), 'admin,admin,1,system:masters\nada,ada,2\n');
  start('etcd', {
    'listen-client-urls': etcd,
    'advertise-client-urls': etcd,
    'listen-peer-urls': `http://127.0.0.1:${await freePort()}`,
  });
  start('kube-apiserver', {
    'etcd-servers': etcd,
    'bind-address': '127.0.0.1',
    'advertise-address': '127.0.0.1',
    'endpoint-reconciler-type': 'none',
    'secure-port': port,
    'tls-cert-file': certFile,
    'tls-private-key-file': keyFile,
    'token-auth-file': 'tokens',
    'authorization-mode': 'RBAC',
    'disable-admission-plugins': 'ServiceAccount',
    'service-account-issuer': `https://127.0.0.1:${port}`,
    'service-account-key-file': certFile,
    'service-account-signing-key-file': keyFile,
  });
  return (user, command) => {
    const cluster = { server: `https://127.0.0.1:${port}`, 'certificate-authority': authority.caFile };
    const settings = {
      clusters: [{ name: 'test', cluster }],
      users: [{ name: user, user: { token: user } }],
      contexts: [{ name: 'test', context: { cluster: 'test', user } }],
      'current-context': 'test',
    };
    writeFileSync(join(folder, user), JSON.stringify(settings));
    return pasteIntoShell(command, { PATH: process.env['PATH'], HOME: folder, KUBECONFIG: join(folder, user) });
  };
}
