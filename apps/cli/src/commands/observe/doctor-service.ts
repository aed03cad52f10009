/** `muster doctor SERVICE`: asks the cluster, and the Node processes of this machine, why a service did not appear. */
import { preloads } from '@muster/agent';
import { messageOf } from '@muster/base';
import { readStatus } from '../../cluster-client/cluster-client.js';
import type { Token } from '../../cluster-client/http-json.js';
import { readProblems } from '../../cluster-client/problems-client.js';
import {
  argumentsOf,
  executableOf,
  folderOf,
  type ProcessInfo,
  readProcesses,
} from '../../process-tree/process-table.js';
import type { Finding } from '../../terminal/finding.js';
import { ofMixtures } from '../../terminal/mixture-findings.js';
import { type NodeProcess, ofService } from '../../terminal/service-findings.js';
import { findUncountedWork } from './doctor-coverage.js';

const ANSWER_MS_MAX = 2000;
/** Options of Node whose value may be the next argument. */
const WITH_VALUE = /^(-r|-C|--require|--import|--loader|--conditions|--env-file|--watch-path)$/;

export async function diagnoseService(service: string, urls: readonly string[], token: Token): Promise<Finding[]> {
  const [found, problems, processes] = await Promise.all([
    readStatus(urls, token).catch(messageOf),
    readProblems(urls, token, ANSWER_MS_MAX).catch(() => null),
    preloads.canAsk ? nodeProcesses() : null,
  ]);
  const members = typeof found === 'string' ? found : Object.values(found.status.membership);
  return [
    ...ofService({ service, members, problems: problems?.problems ?? [], processes }),
    ...(typeof members === 'string' ? [] : ofMixtures(members, service)),
    ...(typeof found === 'string' ? [] : await findUncountedWork(found.url, token, service)),
  ];
}

async function nodeProcesses(): Promise<NodeProcess[]> {
  const others = readProcesses().filter(({ pid }) => pid !== process.pid && pid !== process.ppid);
  const nodes = others.filter((one) => /^(node|MainThread)/.test(executableOf(one)));
  return Promise.all(
    nodes.map(async (one) => ({
      pid: one.pid,
      named: nameOf(one),
      preload: await preloads.ask(one.pid, ANSWER_MS_MAX),
    })),
  );
}

/** The environment of other processes holds their secrets, so it is not read. */
function nameOf(one: ProcessInfo): string | undefined {
  const cwd = folderOf(one);
  const args = argumentsOf(one);
  const script = args.find((arg, at) => at > 0 && !arg.startsWith('-') && !WITH_VALUE.test(args[at - 1] ?? ''));
  // npm replaces its arguments by a title.
  return cwd === null || !script ? undefined : preloads.serviceOf({ script, cwd, env: {} });
}
