/** The operator commands drain, cordon, uncordon, evict and adopt. `forget` shares `sendAction`. */
import type { OperatorAction, OperatorResult } from '@muster/contracts';
import { formatReason, plain, reasonOf } from '@muster/explain';
import { environmentIn } from '@muster/membership';
import { postAction } from '../../cluster-client/post-action.js';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, sameCluster, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor, userOf } from '../../options/credentials.js';
import { unknownMember } from '../unknown-member.js';

export interface ActionOptions extends ClusterOptions {
  readonly action: Exclude<OperatorAction, 'forget'>;
  readonly node: string;
  readonly reason: string;
  /** The mark that `uncordon` leaves in place. */
  readonly keep?: string | undefined;
  /** Do not ask first. */
  readonly yes: boolean;
}

export async function runAction(context: CliContext, options: ActionOptions): Promise<ExitCode> {
  const { action, node } = options;
  if (action === 'evict' && !options.yes) await confirm(context, node);
  const answer = await sendAction(context, options, options);
  const other = answer.member.marks.find((mark) => mark === (action === 'drain' ? 'cordoned' : 'draining'));
  const undo = `uncordon ${node}${other === undefined ? '' : ` --keep ${other}`}`;
  context.terminal.print(
    options.json
      ? JSON.stringify(answer, null, 2)
      : sentence(action, node, answer, sameCluster(context.terminal.command, undo, options)),
  );
  return EXIT.ok;
}

/** Returns the result of the action; throws a `CliError` if the coordinators refuse it. */
export async function sendAction(
  context: CliContext,
  options: ClusterOptions,
  { action, node, reason, keep }: Pick<ActionOptions, 'node' | 'reason' | 'keep'> & { readonly action: OperatorAction },
): Promise<OperatorResult> {
  const urls = urlsFor(context, options);
  const token = tokenFor(context, options);
  const request = { reason, by: userOf(context), keep };
  const answer = await postAction(urls, `/cluster/members/${encodeURIComponent(node)}/${action}`, request, {
    unknownMember: () => unknownMember(context, node, options),
    token,
  });
  if (!looksLikeResult(answer))
    throw new CliError(
      EXIT.failed,
      `the answer to ${action} ${node} is not from a coordinator: ${JSON.stringify(answer).slice(0, 200)}`,
    );
  return answer;
}

async function confirm({ ask }: CliContext, node: string): Promise<void> {
  if (ask === null)
    throw new CliError(
      EXIT.usage,
      `evicting ${node} cannot be undone, and there is no terminal to prompt in: confirm with --yes`,
    );
  const answer = await ask(`Evict ${node}? It is DOWN at once, and must restart to join again. [y/N] `);
  if (!/^y(es)?$/i.test(answer.trim())) throw new CliError(EXIT.failed, `${node} was not changed`);
}

function sentence(
  action: ActionOptions['action'],
  node: string,
  { changed, member }: OperatorResult,
  uncordon: string,
): string {
  const back = `\`${uncordon}\` undoes that.`;
  switch (action) {
    case 'cordon':
      return changed
        ? `${node} gets no new work while another member can take it, even after a restart. ${back}`
        : `${node} was already cordoned.`;
    case 'uncordon':
      return describeUncordon(node, changed, member);
    case 'drain':
      return changed
        ? `${node} is draining: it finishes its current work and gets no new work while another member can take it. ${back}`
        : `${node} was already draining.`;
    case 'adopt': {
      const environment = environmentIn(member.tags);
      return environment === undefined
        ? `${member.service} now has no environment, like ${node}.`
        : `${member.service} is now in ${plain(environment)}. Its members that name another environment get no requests or leases.`;
    }
    case 'evict':
      return changed
        ? `${node} is evicted: it is DOWN, and must restart to join again.`
        : `${node} was already gone (${member.status}: ${formatReason(reasonOf(member))}).`;
  }
}

function describeUncordon(node: string, changed: boolean, { marks, status }: OperatorResult['member']): string {
  const still = `it is still ${marks.join(' and ')}, so it gets no work yet.`;
  if (marks.length > 0)
    return `${node} ${!changed ? 'is unchanged' : marks.includes('cordoned') ? 'is no longer draining' : 'is uncordoned'}; ${still}`;
  if (!changed) return `${node} was neither cordoned nor draining.`;
  return status === 'DOWN' || status === 'LEFT'
    ? `${node} is uncordoned, but it is ${status}: it gets no work until it runs again.`
    : `${node} is uncordoned: it gets work again if its status allows (it is ${status}).`;
}

function looksLikeResult(body: unknown): body is OperatorResult {
  if (typeof body !== 'object' || body === null) return false;
  const { changed, member } = body as Partial<OperatorResult>;
  return typeof changed === 'boolean' && typeof member === 'object' && member !== null && Array.isArray(member.marks);
}
