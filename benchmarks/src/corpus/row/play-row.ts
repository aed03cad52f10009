/** Plays the faults of a row on one Muster and one set of servers. As for a pair, no time depends on what Muster says. */
import { gunzipSync } from 'node:zlib';
import { messageOf } from '@muster/base';
import { type RecordingPage, recordingPageSchema } from '@muster/contracts';
import type { Header, Line } from '@muster/problems';
import { printLine } from '../../progress.js';
import type { Testbed } from '../play/fault.js';
import { Strain, whyStalled } from '../play/strain.js';
import type { Watch } from '../play/watch.js';
import { awaitClosings, type PairOptions, playMeasured, recover, setUp, truthOf, warmUp } from '../run-pair.js';
import { formatWindow, whyInvalid, type Window } from '../score/harm.js';
import type { Message } from '../score/messages.js';
import type { LeftOut, RowPlan, Step } from './plan.js';
import type { PlayedFault } from './score-row.js';

/** A coordinator keeps 12 MB, and a page has 1 MB. */
const PAGES_MAX = 100;

/** What happened in a row, apart from Muster. */
export interface PlayedRow {
  readonly seed: number;
  /** The machine's highest load average, from the warm-up on. */
  readonly load: number;
  readonly faults: readonly PlayedFault[];
  readonly leftOut: readonly LeftOut[];
}

/** If a fault cannot be injected or repaired, the row ends there, and the faults before it still count. */
export async function playRow(
  { application, seed, steps, leftOut }: RowPlan,
  options: PairOptions,
): Promise<{ row: PlayedRow; messages: readonly Message[]; recording: Uint8Array }> {
  await using cleanup = new AsyncDisposableStack();
  const { testbed } = await setUp(application, {}, options, cleanup);
  const strain = cleanup.use(new Strain());
  const before = await warmUp(testbed);
  const faults: PlayedFault[] = [];
  let unplayed: LeftOut[] = [];
  for (const [at, step] of steps.entries()) {
    try {
      faults.push(await playStep(testbed, step, before));
      await recover(testbed);
    } catch (error) {
      options.signal.throwIfAborted();
      const reason = `the row ended at ${step.pair.name}: ${messageOf(error)}`;
      printLine(reason);
      unplayed = steps.slice(faults.length).map(({ pair }) => ({ name: pair.name, reason }));
      break;
    }
    if (at < steps.length - 1) await testbed.watch.wait(1000 * step.pauseSeconds);
  }
  await awaitClosings(testbed);
  return {
    row: { seed, load: strain.load, faults, leftOut: [...leftOut, ...unplayed] },
    messages: testbed.watch.messages,
    recording: await recordAll(testbed.watch),
  };
}

/** Harm is measured against the warm-up, because a pause may still hold the end of the fault before. */
async function playStep(testbed: Testbed, { pair: { name, fault } }: Step, before: Window): Promise<PlayedFault> {
  using strain = new Strain();
  const { held: during, ...times } = await playMeasured(testbed, fault);
  printLine(`${name} is played: ${formatWindow(during)}`);
  const invalid = whyInvalid(fault.harms, before, during) ?? whyStalled(strain.stallMs);
  return { name, truth: truthOf(testbed, fault, times), before, during, invalid };
}

/** The command `muster problems --record` saves only ten minutes, so this reads all that the coordinator keeps. */
async function recordAll(watch: Watch): Promise<Uint8Array> {
  const readPage = async (query: string): Promise<RecordingPage> =>
    recordingPageSchema.parse(JSON.parse(await watch.read(`recording${query}`)));
  let page = await readPage('');
  const { format, settings } = page;
  const chunks = [...page.chunks];
  for (let count = 1; page.next !== null; count++) {
    if (count >= PAGES_MAX) throw new Error(`The recording has more than ${PAGES_MAX} pages.`);
    page = await readPage(`?after=${page.next}`);
    chunks.push(...page.chunks);
  }
  const header: Header = {
    kind: 'muster-recording',
    format,
    key: '',
    openedAtUnixMs: Date.now(),
    hasTexts: true,
    settings,
  };
  const encode = (line: Line): Buffer => Buffer.from(`${JSON.stringify(line)}\n`);
  const body = chunks.map((chunk) => gunzipSync(Buffer.from(chunk, 'base64')));
  return Buffer.concat([encode(header), ...body, encode({ kind: 'end' })]);
}
