/** What people can read of a running `muster server`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { SERVER_WAIT_MS, type TestServer } from '@muster/test-cluster';

const CLUSTER_PATHS = [
  'status',
  'members',
  'services',
  'problems',
  'problems/history',
  'dependencies',
  'groups',
  'topology',
  'history',
  'events?format=json',
].map((path) => `/cluster/${path}`);

const pathsOfMember = (name: string): string[] => [
  `/cluster/members/${name}`,
  `/cluster/members/${name}/why`,
  `/cluster/performance?key=service/${name}`,
];

async function read(url: string): Promise<unknown> {
  const answer = await fetch(url);
  const text = await answer.text();
  if (!answer.ok) throw new Error(`${url} answers ${answer.status}: ${text}`);
  return answer.headers.get('content-type')?.startsWith('application/json') ? JSON.parse(text) : text;
}

/** The answers by their address. Each of `members` is also the name of its service. */
export async function readApi({ url, port }: TestServer, members: readonly string[]): Promise<Record<string, unknown>> {
  const paths = [...CLUSTER_PATHS, ...members.flatMap(pathsOfMember), '/metrics'];
  const answers: Record<string, unknown> = {};
  for (const address of [...paths.map((path) => url + path), `http://127.0.0.1:${port + 1}/metrics`])
    answers[address] = await read(address);
  return answers;
}

/** The lines of a recording of the last ten minutes. */
export async function readRecording(server: TestServer): Promise<unknown[]> {
  const file = join(server.home, 'recording.gz');
  const saving = server.muster(['problems', '--url', server.url, '--record', file]);
  if (!(await saving.succeeds(SERVER_WAIT_MS))) throw new Error(saving.report());
  const lines = gunzipSync(readFileSync(file)).toString().trim().split('\n');
  return lines.map((line): unknown => JSON.parse(line));
}
