/** HAProxy and nginx for comparison, tuned as well as we can for failing backends. */
import { type ChildProcess, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '@muster/test-cluster';
import { freePort, launch } from '@muster/testing';
import { packageVersion } from '../conditions.js';
import type { NodeProxy } from './node-proxies.js';

export interface Peer {
  readonly name: string;
  /** Null: not installed. */
  readonly version: () => string | null;
  readonly start: (backends: readonly string[]) => Promise<RunningPeer>;
}
export interface RunningPeer {
  readonly url: string;
  readonly pid: number;
  readonly stop: () => Promise<void>;
}

const haproxy = (port: number, backends: readonly string[]): string => `
defaults
  mode http
  timeout connect 1s
  timeout check 1s
  timeout client 65s
  timeout server 15s
  retries 2
  option redispatch 1
  retry-on conn-failure empty-response response-timeout 503
  default-server check inter 1s fastinter 500ms fall 2 rise 2
frontend all
  bind 127.0.0.1:${port}
  default_backend members
backend members
  balance leastconn
  option httpchk GET /health
${backends.map((host, at) => `  server m${at} ${host}`).join('\n')}
`;

export const nginxHead = (folder: string, connections: number): string => `
daemon off;
worker_processes 1;
worker_rlimit_nofile ${connections};
pid ${folder}/pid;
error_log ${folder}/error.log;
events { worker_connections ${connections}; }
http {
  access_log off;
  ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${folder}/${name};`).join(' ')}`;

const nginx = (port: number, backends: readonly string[], folder: string): string => `${nginxHead(folder, 4096)}
  upstream members {
    least_conn;
    ${backends.map((host) => `server ${host};`).join(' ')}
    keepalive 64;
  }
  server {
    listen 127.0.0.1:${port};
    location / {
      proxy_pass http://members;
      proxy_http_version 1.1;
      proxy_set_header Connection '';
      proxy_buffering off;
      proxy_request_buffering off;
      client_max_body_size 0;
      proxy_next_upstream error timeout;
      proxy_connect_timeout 1s;
      proxy_read_timeout 15s;
    }
  }
}
`;

/** The version printed by `program -v`, or null. */
export function versionOf(program: string): string | null {
  const { status, stdout, stderr } = spawnSync(program, ['-v'], { encoding: 'utf8' });
  return status === 0 ? (/\d+\.\d+\.\d+/.exec(stdout + stderr)?.[0] ?? 'unknown') : null;
}

export async function run(
  program: string,
  config: (port: number, folder: string) => string,
  args: (path: string, port: number) => readonly string[],
  isUp = async (url: string): Promise<boolean> => (await fetch(`${url}/logs`)).ok,
): Promise<RunningPeer> {
  const folder = mkdtempSync(join(tmpdir(), 'muster-peer-'));
  const port = await freePort();
  const path = join(folder, 'config');
  writeFileSync(path, config(port, folder));
  const child: ChildProcess = launch(program, args(path, port), { stdio: ['ignore', 'ignore', 'inherit'] });
  const stop = async (): Promise<void> => {
    if (child.exitCode === null && child.signalCode === null) {
      const exited = once(child, 'exit');
      child.kill('SIGTERM');
      await exited;
    }
    rmSync(folder, { recursive: true, force: true });
  };
  const url = `http://127.0.0.1:${port}`;
  try {
    await until(program, 10_000, async () => ((await isUp(url)) ? true : undefined));
  } catch (error) {
    await stop();
    throw error;
  }
  return { url, pid: child.pid ?? 0, stop };
}

export const PEERS: readonly Peer[] = [
  {
    name: 'HAProxy',
    version: () => versionOf('haproxy'),
    start: (backends) =>
      run(
        'haproxy',
        (port) => haproxy(port, backends),
        (path) => ['-db', '-f', path],
      ),
  },
  {
    name: 'nginx',
    version: () => versionOf('nginx'),
    start: (backends) =>
      run(
        'nginx',
        (port, folder) => nginx(port, backends, folder),
        (path) => ['-c', path],
      ),
  },
];

/** nginx with its default time limits, and room for many connections. `backends` has one address for each path prefix. */
export function plainNginx(backends: ReadonlyMap<string, string>): Promise<RunningPeer> {
  const upstreams = [...backends.values()].map((host, at) => `upstream u${at} { server ${host}; keepalive 2048; }`);
  const locations = [...backends.keys()].map((prefix, at) => `location ${prefix} { proxy_pass http://u${at}; }`);
  const config = (port: number, folder: string): string => `${nginxHead(folder, 19_000)}
  ${upstreams.join('\n')}
  server {
    listen 127.0.0.1:${port} backlog=4096;
    proxy_http_version 1.1;
    proxy_set_header Connection '';
    location /logs { return 200; }
    ${locations.join('\n')}
  }
}
`;
  return run('nginx', config, (path) => ['-c', path]);
}

const inNode = (name: string, kind: NodeProxy, version = (): string => ''): Peer => ({
  name,
  version,
  start: (backends) =>
    run(
      process.execPath,
      () => '',
      (_, port) => [join(import.meta.dirname, 'node-proxies.js'), kind, String(port), ...backends],
    ),
});

export const PLAIN_PIPE = inNode('a pipe in Node', 'pipe');

export const NODE_PEERS: readonly Peer[] = [
  inNode('http-proxy-3', 'library', () => packageVersion('http-proxy-3')),
  inNode('node:http and undici alone', 'undici'),
  inNode('node:http and undici alone, writing in batches', 'batched'),
  inNode('Node copying bytes, no HTTP', 'bytes'),
];

/** Both judge backends by their answers. nginx counts a 500 as a failure only if it may also retry it. */
export function judgingPeers(retries: boolean): readonly Peer[] {
  const ofHaproxy = (text: string): string =>
    text
      .replace(/retry-on .*/, `retry-on conn-failure${retries ? ' 500' : ''}`)
      .replace('rise 2', 'rise 2 observe layer7 error-limit 5 on-error mark-down');
  const ofNginx = (text: string): string =>
    text
      .replaceAll(/(server [\d.]+:\d+);/g, '$1 max_fails=5 fail_timeout=10s;')
      .replace('error timeout;', retries ? 'error timeout http_500;' : 'error timeout;');
  return [
    {
      name: 'HAProxy',
      version: () => versionOf('haproxy'),
      start: (backends) =>
        run(
          'haproxy',
          (port) => ofHaproxy(haproxy(port, backends)),
          (path) => ['-db', '-f', path],
        ),
    },
    {
      name: 'nginx',
      version: () => versionOf('nginx'),
      start: (backends) =>
        run(
          'nginx',
          (port, folder) => ofNginx(nginx(port, backends, folder)),
          (path) => ['-c', path],
        ),
    },
  ];
}
