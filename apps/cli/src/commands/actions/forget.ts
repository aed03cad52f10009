/** `muster forget`: drops members that will not come back, by name or all that have been DOWN for long. */
import type { OperatorResult } from '@muster/contracts';
import { formatDuration } from '@muster/explain';
import { readStatus } from '../../cluster-client/cluster-client.js';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor } from '../../options/credentials.js';
import { sendAction } from './action.js';

export interface ForgetOptions extends ClusterOptions {
  readonly nodes: readonly string[];
  /** Also forget members that have been DOWN this long; null forgets only the named ones. Milliseconds. */
  readonly downMs: number | null;
  readonly reason: string;
}

interface Refused {
  readonly nodeId: string;
  readonly message: string;
}

export async function runForget(context: CliContext, options: ForgetOptions): Promise<ExitCode> {
  const { terminal } = context;
  const { nodes, downMs, reason, json } = options;
  if (nodes.length === 0 && downMs === null)
    throw new CliError(
      EXIT.usage,
      'name the members to forget, or pass --down 1h for all that have been DOWN that long',
    );
  const wanted = new Set([...nodes, ...(downMs === null ? [] : await downFor(context, options, downMs))]);
  const forgotten: OperatorResult[] = [];
  const refused: Refused[] = [];
  let code: ExitCode = EXIT.ok;
  for (const node of wanted) {
    try {
      const result = await sendAction(context, options, { action: 'forget', node, reason });
      forgotten.push(result);
      if (!json) terminal.print(sentence(node, result, terminal.command));
    } catch (error) {
      // Stop if the cluster is unreachable: the remaining actions would fail too.
      if (!(error instanceof CliError) || error.exitCode === EXIT.noCluster) throw error;
      refused.push({ nodeId: node, message: error.message });
      if (code === EXIT.ok) code = error.exitCode;
      if (!json) terminal.complain(`muster: ${error.message}`);
    }
  }
  if (json) terminal.print(JSON.stringify({ forgotten, refused }, null, 2));
  else if (wanted.size === 0 && downMs !== null)
    terminal.print(`No member has been DOWN for ${formatDuration(downMs)} or longer.`);
  return code;
}

async function downFor(context: CliContext, options: ClusterOptions, downMs: number): Promise<string[]> {
  const { status } = await readStatus(urlsFor(context, options), tokenFor(context, options));
  return Object.values(status.membership)
    .filter((member) => member.status === 'DOWN' && context.nowUnixMs() - member.changedAtUnixMs >= downMs)
    .map(({ nodeId }) => nodeId);
}

function sentence(node: string, { member }: OperatorResult, command: string): string {
  const marks = member.marks.includes('cordoned') ? ' Its cordon is forgotten too.' : '';
  const vote =
    member.service === 'coordinator'
      ? ` If it has a vote among the coordinators, \`${command} raft peers remove ${node}\` undoes that.`
      : '';
  return `${node} is forgotten. A process with that name joins as a new member.${marks}${vote}`;
}
