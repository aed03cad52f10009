/** `muster dlq list`, `show` and `retry`. */
import { readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { getBOMEncoding, legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { messageOf } from '@muster/base';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { sameCluster } from '../../options/cluster-urls.js';
import { printable } from '../../terminal/printable.js';
import { busSettingsFor } from './bus-settings.js';
import { checkOwner } from './check-owner.js';
import { type Letter, type Source, sourceOf, whyNoRetry, withValue } from './letter.js';
import { DeadLetterQueue } from './dead-letter-queue.js';
import { letterJson, letterLines, listLines, type Summary } from './letter-view.js';

interface Options {
  readonly data: string | undefined;
  readonly json?: boolean;
  readonly reason?: string;
}
export interface ListOptions extends Options {
  readonly last: number;
}
export interface ShowOptions extends Options {
  readonly save?: string;
}
export interface RetryOptions extends Options {
  readonly all?: boolean;
  readonly from?: string;
}

const STORED_SOURCES: readonly Source[] = ['logs', 'events'];
const SKIPPED_NAMED_MAX = 20;

export async function runList(
  context: CliContext,
  source: Source | undefined,
  options: ListOptions,
): Promise<ExitCode> {
  const { terminal } = context;
  let total = 0;
  let newest: Summary[] = [];
  await withBox(context, options, (box) =>
    box.read(source === undefined ? STORED_SOURCES : [source], (letters) => {
      const more = matching(letters, options).map(({ id, failedAt, reason }) => ({ id, failedAt, reason }));
      total += more.length;
      newest = [...newest, ...more].toSorted((a, b) => a.failedAt.localeCompare(b.failedAt)).slice(-options.last);
    }),
  );
  if (options.json) terminal.print(JSON.stringify({ total, letters: newest }, null, 2));
  else if (total === 0) terminal.print(`No dead letters${options.reason === undefined ? '' : ' with that reason'}.`);
  else {
    const hint = `${newest.length} of ${total}. To see one: ${sameCluster(terminal.command, 'dlq show ID', options)}`;
    terminal.print(...listLines(newest), '', terminal.colours.dim(hint));
  }
  return EXIT.ok;
}

export function runShow(context: CliContext, id: string, options: ShowOptions): Promise<ExitCode> {
  return withBox(context, options, async (box) => {
    for (const letter of await lettersCalled(box, [id])) {
      if (options.save !== undefined)
        writeFileSync(resolve(context.cwd, options.save), letter.record.value ?? '', { flag: 'wx' });
      context.terminal.print(...(options.json ? [JSON.stringify(letterJson(letter), null, 2)] : letterLines(letter)));
    }
    return EXIT.ok;
  });
}

export async function runRetry(context: CliContext, ids: readonly string[], options: RetryOptions): Promise<ExitCode> {
  const { all = false, from } = options;
  if (all ? ids.length > 0 : ids.length === 0)
    throw new CliError(EXIT.usage, 'give either ids, such as logs:17, or --all');
  if (from !== undefined && ids.length !== 1) throw new CliError(EXIT.usage, '--from replaces one record: give one id');
  const counts = { published: 0, skipped: 0 };
  await withBox(context, options, async (box) => {
    const retry = async (letters: readonly Letter[]): Promise<void> => {
      const fit: Letter[] = [];
      for (const letter of matching(letters, options)) {
        const why = whyNoRetry(letter);
        if (why === null) fit.push(letter);
        else if (++counts.skipped <= SKIPPED_NAMED_MAX)
          context.terminal.complain(`${letter.id} skipped: ${printable(why)}`);
      }
      await box.publish(fit);
      counts.published += fit.length;
    };
    if (all) return box.read(STORED_SOURCES, retry);
    const corrected = from === undefined ? null : correctionIn(resolve(context.cwd, from));
    return retry((await lettersCalled(box, ids)).map((one) => (corrected === null ? one : withValue(one, corrected))));
  });
  const summary = `${counts.published} published again, ${counts.skipped} skipped. Dead letters stay listed until they expire.`;
  context.terminal.print(options.json ? JSON.stringify(counts) : summary);
  return counts.skipped === 0 ? EXIT.ok : EXIT.failed;
}

async function withBox<T>(
  context: CliContext,
  { data }: Options,
  use: (box: DeadLetterQueue) => Promise<T>,
): Promise<T> {
  let box: DeadLetterQueue | undefined;
  try {
    const settings = busSettingsFor(context, data);
    await checkOwner(context, settings);
    box = new DeadLetterQueue(settings);
    return await use(box);
  } catch (cause) {
    throw cause instanceof CliError ? cause : new CliError(EXIT.failed, messageOf(cause), { cause });
  } finally {
    await box?.close();
  }
}

const matching = (letters: readonly Letter[], { reason = '' }: Options): Letter[] =>
  letters.filter((letter) => letter.reason.toLowerCase().includes(reason.toLowerCase()));

/** Returns the letters with these ids; throws if any is missing. */
async function lettersCalled(box: DeadLetterQueue, ids: readonly string[]): Promise<Letter[]> {
  const missing = new Set(ids);
  const found: Letter[] = [];
  await box.read(ids.map(sourceOf), (letters) => void found.push(...letters.filter(({ id }) => missing.delete(id))));
  if (missing.size === 0) return found;
  throw new CliError(EXIT.usage, `there is no dead letter ${[...missing].join(', ')}; it may have expired`);
}

/** A file with a byte order mark is text, and becomes plain UTF-8. Any other may be binary, and stays as it is. */
function correctionIn(file: string): Uint8Array {
  const bytes = readFileSync(file);
  return getBOMEncoding(bytes) === null ? bytes : Buffer.from(legacyHookDecode(bytes));
}
