/** `muster notify test`: the leader sends a test notification to one receiver, or to all. */
import type { TestNotificationResult } from '@muster/contracts';
import { plain, formatShort } from '@muster/explain';
import { postAction } from '../../cluster-client/post-action.js';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor } from '../../options/credentials.js';
import { padRight } from '../../terminal/layout.js';

export async function runTestNotification(
  context: CliContext,
  options: ClusterOptions,
  receiver?: string,
): Promise<ExitCode> {
  const { terminal } = context;
  const { green, red } = terminal.colours;
  const answer = await postAction(
    urlsFor(context, options),
    '/cluster/notifications/test',
    { receiver },
    { token: tokenFor(context, options) },
  );
  const { receivers, sentBy = '' } = (answer ?? {}) as Partial<TestNotificationResult>;
  if (!Array.isArray(receivers))
    throw new CliError(EXIT.failed, 'unexpected response, not from a coordinator: check --url');
  if (options.json) terminal.print(JSON.stringify(answer, null, 2));
  if (receivers.length === 0)
    throw new CliError(
      EXIT.failed,
      `${plain(sentBy)} is the leader, and has no receiver: start all coordinators with MUSTER_NOTIFY_WEBHOOK_URL, MUSTER_NOTIFY_SLACK_URL, MUSTER_NOTIFY_EMAIL_TO or another receiver`,
    );
  const width = Math.max(...receivers.map(({ name }) => name.length));
  if (!options.json)
    terminal.print(
      `${plain(sentBy)} sent a test message:`,
      ...receivers.map(({ name, fault, tookMs }) => {
        const outcome = fault === '' ? `delivered in ${formatShort(tookMs)}` : plain(fault);
        return `  ${fault === '' ? green('✓') : red('✗')} ${padRight(plain(name), width)}  ${outcome}`;
      }),
    );
  return receivers.every(({ fault }) => fault === '') ? EXIT.ok : EXIT.failed;
}
