/** `muster watch`. Its stream client is slow to load, so the commands that read once do not import it. */
import { watchCluster } from '../../cluster-client/watch-stream.js';
import type { CliContext } from '../../context.js';
import { EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor } from '../../options/credentials.js';
import { MembershipView } from '../../terminal/membership-view.js';
import { type MembershipChange, Timeline } from '../../terminal/timeline.js';
import { printMembers } from './read.js';

/** A name as wide as most; longer ones push their line to the right. */
const NODE_WIDTH = 14;

/** One line per change until Ctrl-C; with --json one object per line. */
export async function runWatch(context: CliContext, options: ClusterOptions): Promise<ExitCode> {
  const { terminal } = context;
  const timeline = new Timeline(terminal, NODE_WIDTH);
  const view = new MembershipView();
  let isFirst = true;
  await watchCluster(
    // Try coordinators first. The watcher skips a gateway that does not stream.
    urlsFor(context, options).toReversed(),
    {
      onMessage(message) {
        if (message.kind === 'snapshot' && isFirst) {
          isFirst = false;
          if (!options.json) {
            printMembers(context, Object.values(message.status.membership));
            terminal.print();
          }
        }
        for (const change of view.apply(message, context.nowUnixMs())) {
          if (options.json) terminal.print(JSON.stringify(forPrograms(change)));
          else timeline.change(change);
        }
      },
      onConnected() {},
      onLost: (url, why) =>
        terminal.complain(`muster: lost the connection to the cluster: ${url}: ${why}; trying again …`),
    },
    context.stopRequested,
    tokenFor(context, options),
  );
  return EXIT.ok;
}

function forPrograms(change: MembershipChange): object {
  const { kind, atUnixMs, ...facts } = change;
  return { time: new Date(atUnixMs).toISOString(), ...(kind === 'status' ? {} : { kind }), ...facts };
}
