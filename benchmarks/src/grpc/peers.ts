/** nginx's `grpc_pass`, HAProxy and a bare pipe. Both proxies judge their backends as far as they can. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { join } from 'node:path';
import { nginxHead, type Peer, run, versionOf } from '../gateway/peers.js';

const haproxy = (port: number, backends: readonly string[]): string => `
defaults
  mode http
  timeout connect 1s
  timeout client 65s
  timeout server 65s
  retries 2
  option redispatch 1
  default-server proto h2 check inter 1s fastinter 500ms fall 2 rise 2 observe layer7 error-limit 5 on-error mark-down
frontend all
  bind 127.0.0.1:${port} proto h2
  default_backend members
backend members
  balance leastconn
  http-reuse always
${backends.map((host, at) => `  server m${at} ${host}`).join('\n')}
`;

const nginx = (port: number, backends: readonly string[], folder: string): string => `${nginxHead(folder, 4096)}
  upstream members {
    least_conn;
    ${backends.map((host) => `server ${host} max_fails=5 fail_timeout=10s;`).join(' ')}
    keepalive 128;
    keepalive_requests 1000000;
  }
  server {
    listen 127.0.0.1:${port} http2;
    keepalive_requests 1000000;
    location / {
      grpc_pass grpc://members;
      grpc_connect_timeout 1s;
    }
  }
}
`;

async function listens(url: string): Promise<boolean> {
  const socket = connect(Number(new URL(url).port), '127.0.0.1');
  await once(socket, 'connect');
  socket.destroy();
  return true;
}

export const GRPC_PEERS: readonly Peer[] = [
  {
    name: 'HAProxy',
    version: () => versionOf('haproxy'),
    start: (backends) =>
      run(
        'haproxy',
        (port) => haproxy(port, backends),
        (path) => ['-db', '-f', path],
        listens,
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
        listens,
      ),
  },
];

export const GRPC_PIPE: Peer = {
  name: 'a pipe on node:http2',
  version: () => '',
  start: (backends) =>
    run(
      process.execPath,
      () => '',
      (_, port) => [join(import.meta.dirname, 'pipe-main.js'), String(port), ...backends],
      listens,
    ),
};
