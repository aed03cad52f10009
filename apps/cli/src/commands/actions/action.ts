/** The operator commands drain, cordon, uncordon, evict and adopt. `forget` shares `sendAction`. */
import type { OperatorAction, OperatorRequest, OperatorResult } from '@muster/contracts';
import { plain, rewordStored } from '@muster/explain';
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
  /** Do not ask first. */
  readonly yes: boolean;
}

export async function runAction(context: CliContext, options: ActionOptions): Promise<ExitCode> {
  const { action, node, reason } = options;
  if (action === 'evict' && !options.yes) await confirm(context, node);
  const answer = await sendAction(context, options, { action, node, reason });
  context.terminal.print(
    options.json
      ? JSON.stringify(answer, null, 2)
      : sentence(action, node, answer, sameCluster(context.terminal.command, `uncordon ${node}`, options)),
  );
  return EXIT.ok;
}

/** Returns the result of the action; throws a `CliError` if the coordinators refuse it. */
export async function sendAction(
  context: CliContext,
  options: ClusterOptions,
  { action, node, reason }: { readonly action: OperatorAction; readonly node: string; readonly reason: string },
): Promise<OperatorResult> {
  const urls = urlsFor(context, options);
  const token = tokenFor(context, options);
  const request: OperatorRequest = { reason, by: userOf(context) };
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
      return changed ? `${node} gets no new work, even after a restart. ${back}` : `${node} was already cordoned.`;
    case 'uncordon':
      if (!changed) return `${node} was neither cordoned nor draining.`;
      return member.marks.length > 0
        ? `${node} is uncordoned; it is still ${member.marks.join(' and ')}, so it gets no work yet.`
        : `${node} is uncordoned: it gets work again if its status allows (it is ${member.status}).`;
    case 'drain':
      return changed
        ? `${node} is draining: it finishes its current work and gets no new work. ${back}`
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
        : `${node} was already gone (${member.status}: ${rewordStored(member.reason)}).`;
  }
}

function looksLikeResult(body: unknown): body is OperatorResult {
  if (typeof body !== 'object' || body === null) return false;
  const { changed, member } = body as Partial<OperatorResult>;
  return typeof changed === 'boolean' && typeof member === 'object' && member !== null && Array.isArray(member.marks);
}
