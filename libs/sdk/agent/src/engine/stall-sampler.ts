/**
 * Finds where the main thread is blocked: the worker pauses it through the inspector, reads the frames and disconnects.
 * No port is opened, and no code runs in the application. The profiler would not pause, but misses optimised loops.
 */
import { createRequire } from 'node:module';
import { withinMs } from '@muster/base';
import { formatFrames, type Frame } from './frames.js';

/** Attaching costs the main thread time, so shorter stalls are left alone, and samples are rare. */
const STALLED_MS = 2000;
const PAUSE_MS = 60_000;
/** A thread inside a native call does not answer before that returns. */
const ANSWER_MS_MAX = 5000;

export class StallSampler {
  private stall: { blockedAt?: string } | null = null;
  private sampledAtMs = -Infinity;

  /** The field of a heartbeat, once it is known for the present stall. */
  get finding(): { readonly blockedAt?: string } | null {
    return this.stall;
  }

  tick(lagMs: number, nowMs: number): void {
    if (lagMs < STALLED_MS) this.stall = null;
    else if (nowMs - this.sampledAtMs >= PAUSE_MS) {
      this.sampledAtMs = nowMs;
      const stall = (this.stall ??= {});
      sampleMainThread().then(
        (frames) => frames !== '' && (stall.blockedAt = frames),
        // Some builds of Node have no inspector.
        () => undefined,
      );
    }
  }
}

async function sampleMainThread(): Promise<string> {
  const { Session } = createRequire(import.meta.url)(
    'node:inspector/promises',
  ) as typeof import('node:inspector/promises');
  const session = new Session();
  session.connectToMainThread();
  const files = new Map<string, string>();
  session.on('Debugger.scriptParsed', ({ params: { scriptId, url } }) => files.set(scriptId, url));
  const paused = new Promise<Frame[]>((resolve, reject) => {
    session.once('Debugger.paused', ({ params: { callFrames } }) =>
      resolve(
        callFrames.map(({ functionName: name, location: { scriptId, lineNumber } }) => ({
          name,
          file: files.get(scriptId) ?? '',
          line: lineNumber + 1,
        })),
      ),
    );
    Promise.all([session.post('Debugger.enable'), session.post('Debugger.pause')]).catch(reject);
  });
  try {
    return formatFrames(
      (await withinMs(
        paused.catch(() => []),
        ANSWER_MS_MAX,
      )) ?? [],
    );
  } finally {
    // This resumes the thread, unless a person's debugger holds it too.
    session.disconnect();
  }
}
