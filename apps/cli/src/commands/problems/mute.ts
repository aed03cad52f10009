/** `muster mute` and `muster unmute`. */
import type { MuteResult } from '@muster/contracts';
import { affectedIn, describeSentAlerts, plain, formatNames } from '@muster/explain';
import { postAction } from '../../cluster-client/post-action.js';
import { readProblems } from '../../cluster-client/problems-client.js';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, sameCluster, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor, userOf } from '../../options/credentials.js';
import { formatZonedMoment } from '../../terminal/machine-zone.js';
import { quoted } from '../../terminal/quoted.js';
import { keyToMute, keyToUnmute } from './mute-key.js';

/** `MUTE_MS_MAX` of the contracts, whose values would slow the start of a command. */
const DAYS_MAX = 30;

interface MuteOptions extends ClusterOptions {
  readonly key: string;
  /** 0 ends the mute. */
  readonly forMs: number;
  readonly reason: string;
}

export async function runMute(context: CliContext, options: MuteOptions): Promise<ExitCode> {
  const { terminal } = context;
  const { forMs, reason } = options;
  if (forMs > DAYS_MAX * 86_400_000) throw new CliError(EXIT.usage, `--for must be at most ${DAYS_MAX}d`);
  const [urls, token] = [urlsFor(context, options), tokenFor(context, options)];
  const known = await readProblems(urls.toReversed(), token);
  const key = (forMs === 0 ? keyToUnmute : keyToMute)(options.key.trim(), known);
  const answer = await postAction(
    urls,
    '/cluster/problems/mute',
    { key, forMs, reason, by: userOf(context) },
    { token },
  );
  const { mute, isOpen, notifiedReceivers, wasMutedForLonger } = (answer ?? {}) as Partial<MuteResult>;
  if (mute === undefined) throw new CliError(EXIT.failed, 'unexpected response, not from a coordinator: check --url');
  if (options.json) terminal.print(JSON.stringify(answer, null, 2));
  else if (mute === null) terminal.print(`${plain(key)} is not muted any more.`);
  else {
    const back = sameCluster(terminal.command, `unmute ${quoted(plain(key))}`, options);
    const until = formatZonedMoment(mute.untilUnixMs);
    terminal.print(
      wasMutedForLonger
        ? `${plain(key)} stays muted until ${until}, as it was ${plain(mute.reason)}. To shorten that, run \`${back}\` first.`
        : `${plain(key)} is muted until ${until}. \`${back}\` ends that sooner.`,
      ...describeSentAlerts(notifiedReceivers),
    );
    const open = formatNames(known.problems.map((problem) => plain(problem.key)));
    const causes = known.problems.filter((one) => affectedIn(one, key) !== undefined).map((one) => plain(one.key));
    if (causes.length > 0) terminal.print(`It is affected by ${formatNames(causes)}. A cause has a mute of its own.`);
    else if (isOpen !== true)
      terminal.print(`No problem with that key is open now.${open === '' ? '' : ` Open: ${open}.`}`);
  }
  return EXIT.ok;
}
