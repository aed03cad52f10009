/** `muster zone`: reads the zone from the label of a Kubernetes node. It is meant for an init container. */
import { readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { messageOf, urlHost } from '@muster/base';
import { variableOf } from '@muster/config/values';
import { ClientTls, exchange } from '@muster/net';
import { z } from 'zod';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';

export interface ZoneFlags {
  readonly node?: string;
  readonly label: string;
  readonly out?: string;
  readonly serviceAccount: string;
}

const ANSWER_MS_MAX = 10_000;
const ANSWER_BYTES_MAX = 4 * 2 ** 20;
const NODE_NAME = /^[a-z0-9][a-z0-9.-]*$/;
const nodeSchema = z.object({ metadata: z.object({ labels: z.record(z.string(), z.string()).default({}) }) });

export async function runZone(context: CliContext, flags: ZoneFlags): Promise<ExitCode> {
  // If Kubernetes copies the label to the pod, no request to its API is needed.
  const zone = variableOf(context.env, 'MUSTER_NODE_ZONE') ?? (await zoneOfNode(context, flags));
  try {
    if (flags.out !== undefined) writeFileSync(resolve(context.cwd, flags.out), zone);
  } catch (error) {
    throw new CliError(EXIT.failed, `${flags.out} cannot be written: ${messageOf(error)}`);
  }
  context.terminal.print(zone);
  return EXIT.ok;
}

async function zoneOfNode(context: CliContext, flags: ZoneFlags): Promise<string> {
  const { env, cwd, terminal } = context;
  const node = flags.node ?? variableOf(env, 'NODE_NAME') ?? '';
  if (!NODE_NAME.test(node))
    throw new CliError(EXIT.usage, `'${node}' is not a node name: set NODE_NAME from spec.nodeName, or give --node`);
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port = '443' } = env;
  if (!host) throw new CliError(EXIT.usage, 'KUBERNETES_SERVICE_HOST is not set: run this command in a pod');
  const server = `https://${urlHost(host)}:${port}`;
  const labels = await labelsOf(`${server}/api/v1/nodes/${node}`, resolve(cwd, flags.serviceAccount)).catch(
    (error: unknown) => {
      throw new CliError(EXIT.failed, `the node ${node} cannot be read at ${server}: ${messageOf(error)}`);
    },
  );
  const zone = labels.get(flags.label);
  if (!zone) terminal.complain(`muster: the node ${node} has no label ${flags.label}, so the zone is 'default'`);
  return zone || 'default';
}

async function labelsOf(url: string, account: string): Promise<ReadonlyMap<string, string>> {
  const token = readFileSync(resolve(account, 'token'), 'utf8').trim();
  const { status, text } = await exchange(url, {
    headers: { authorization: `Bearer ${token}`, accept: 'application/json' },
    tls: new ClientTls({ caFile: resolve(account, 'ca.crt') }).connectOrThrow(),
    timeoutMs: ANSWER_MS_MAX,
    bytesMax: ANSWER_BYTES_MAX,
  });
  if (status === 403) throw new Error('status 403: let the service account of this pod get nodes');
  if (status !== 200) throw new Error(`status ${status}`);
  const node = nodeSchema.safeParse(JSON.parse(text));
  if (!node.success) throw new Error('the response is not a node');
  return new Map(Object.entries(node.data.metadata.labels));
}
