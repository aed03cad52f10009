import {
  appendFileSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Logger, LogRecord } from '@muster/contracts';
import { until } from '@muster/testing';
import fc from 'fast-check';
import { afterNext, polls } from '../../testing/file-calls.js';
import { unplacedId } from '../publish/record-id.js';
import { FileFollower } from './file-follower.js';

/** A file, a follower of it that can be restarted, and all that was acknowledged. */
class Scene {
  readonly folder = mkdtempSync(join(tmpdir(), 'muster-follow-'));
  readonly path = join(this.folder, 'app.log');
  readonly statePath = join(this.folder, 'state', 'follow.json');
  readonly acknowledged: LogRecord[] = [];
  /** What an operator should look at. */
  readonly warnings: string[] = [];
  /** How often the bus was given records. */
  asked = 0;
  /** Set to make the bus refuse. */
  publishFault: (() => boolean) | null = null;
  private follower: FileFollower | null = null;
  private readonly logger: Logger = {
    debug: () => undefined,
    info: () => undefined,
    warn: (_facts, message) => void this.warnings.push(message),
    error: (_facts, message) => void this.warnings.push(message),
  };

  start(lineBytesMax = 1000, rotatedQuietMs = 20, encoding = 'utf-8'): void {
    this.follower = new FileFollower({
      path: this.path,
      statePath: this.statePath,
      producerId: 'producer-1',
      service: 'files',
      lineBytesMax,
      encoding,
      records: 'traces',
      pollMs: 5,
      rotatedQuietMs,
      logger: this.logger,
      publish: async (records, signal) => {
        this.asked++;
        if (this.publishFault?.() === true) {
          await until('the bus is back', () => signal.aborted || this.publishFault?.() !== true);
          signal.throwIfAborted();
        }
        this.acknowledged.push(...records);
      },
    });
    this.follower.start();
  }

  async stop(): Promise<void> {
    await this.follower?.stop();
    this.follower = null;
  }

  write(text: string): void {
    appendFileSync(this.path, text);
  }

  /** Rotated files are ordered by their times, and the clock of a file system is coarse. So this waits for it to move on. */
  async rotateTo(path: string): Promise<void> {
    const modifiedNs = (file: string): bigint => statSync(file, { bigint: true }).mtimeNs;
    const clock = join(dirname(this.statePath), 'clock');
    mkdirSync(dirname(clock), { recursive: true });
    await until('the clock of the file system has moved on', () => {
      writeFileSync(clock, 'tick');
      return modifiedNs(clock) > modifiedNs(this.path);
    });
    renameSync(this.path, path);
  }

  messages(): string[] {
    return this.acknowledged.map((record) => record.message);
  }

  /** Everything that was acknowledged, once it is as much as expected, each id once. */
  async allOf(count: number): Promise<string[]> {
    await until(`${JSON.stringify(this.messages().slice(-5))} of ${count}`, () => this.acknowledged.length >= count);
    const ids = new Set(this.acknowledged.map((record) => record.id));
    if (ids.size !== this.acknowledged.length)
      throw new Error(`${this.acknowledged.length} records share ${ids.size} ids`);
    // Queries return records in the order of their ids.
    if ([...ids].toSorted().join() !== [...ids].join()) throw new Error('the ids are not in the order of the lines');
    return this.messages();
  }

  lagBytes(): number {
    return this.follower?.progress().lagBytes ?? 0;
  }

  fault(): string | null {
    return this.follower?.progress().fault ?? null;
  }

  async drained(): Promise<void> {
    const size = (): number => (existsSync(this.path) ? readFileSync(this.path).length : 0);
    await until('the file is read', () => this.follower?.progress().offset === size());
  }

  async end(): Promise<void> {
    await this.stop();
    rmSync(this.folder, { recursive: true });
  }
}

let scene: Scene;
beforeEach(() => void (scene = new Scene()));
afterEach(() => scene.end());

test('a file that does not exist yet is followed once it does', async () => {
  scene.start();
  scene.write('one\ntwo\n');
  expect(await scene.allOf(2)).toEqual(['one', 'two']);
});

test('an unfinished line waits for its end, also over a restart', async () => {
  scene.write('one\ntw');
  scene.start();
  expect(await scene.allOf(1)).toEqual(['one']);
  await scene.stop();
  scene.start();
  scene.write('o\nthree\n');
  expect(await scene.allOf(3)).toEqual(['one', 'two', 'three']);
});

test('a line beyond the limit is cut and marked, and does not disturb its neighbours', async () => {
  scene.start(100);
  scene.write(`one\n${'x'.repeat(700_000)}\nthree\n`);
  expect(await scene.allOf(3)).toEqual(['one', 'x'.repeat(100), 'three']);
  expect(scene.acknowledged[1]?.attributes).toEqual({ truncated: true });
});

test('a renamed file is read to its end, its last unfinished line included, before the new one', async () => {
  scene.write('one\n');
  scene.start();
  expect(await scene.allOf(1)).toEqual(['one']);
  renameSync(scene.path, `${scene.path}.1`);
  appendFileSync(`${scene.path}.1`, 'late\nlast words');
  scene.write('new\n');
  expect(await scene.allOf(4)).toEqual(['one', 'late', 'last words', 'new']);
});

test('a writer that goes on for a while in the file that was renamed is read to its end first', async () => {
  scene.write('one\n');
  scene.start(1000, 5000);
  expect(await scene.allOf(1)).toEqual(['one']);
  renameSync(scene.path, `${scene.path}.1`);
  scene.write('new\n');
  for (let count = 2; count <= 6; count++) {
    // Many polls later, but before the file has been quiet for long enough.
    await polls(4);
    appendFileSync(`${scene.path}.1`, `late ${count}\n`);
    await until('it is read', () => scene.acknowledged.length >= count);
  }
  expect(await scene.allOf(7)).toEqual(['one', 'late 2', 'late 3', 'late 4', 'late 5', 'late 6', 'new']);
});

test('a truncated file is read from its beginning, equal lines at equal places included', async () => {
  scene.write('same\n');
  scene.start();
  expect(await scene.allOf(1)).toEqual(['same']);
  await scene.drained();
  truncateSync(scene.path);
  await scene.drained();
  scene.write('same\nother\n');
  expect(await scene.allOf(3)).toEqual(['same', 'same', 'other']);
});

test('a file that was truncated and has outgrown its old length at once is noticed', async () => {
  scene.write('one\n');
  scene.start();
  expect(await scene.allOf(1)).toEqual(['one']);
  writeFileSync(scene.path, 'a longer line\nand another\n');
  expect(await scene.allOf(3)).toEqual(['one', 'a longer line', 'and another']);
});

test.each(['stat', 'read'] as const)(
  'a file that is written anew right after a %s of the follower is not read from its middle',
  async (call) => {
    scene.write('one\n');
    scene.start();
    expect(await scene.allOf(1)).toEqual(['one']);
    await scene.drained();
    await afterNext(call, () => writeFileSync(scene.path, 'a longer line\nand another\n'));
    expect(await scene.allOf(3)).toEqual(['one', 'a longer line', 'and another']);
  },
);

test('two rotations while nobody was following lose nothing', async () => {
  scene.write('one\n');
  scene.start();
  expect(await scene.allOf(1)).toEqual(['one']);
  await scene.stop();
  scene.write('two\n');
  await scene.rotateTo(`${scene.path}.1`);
  scene.write('three\n');
  renameSync(`${scene.path}.1`, `${scene.path}.2`);
  await scene.rotateTo(`${scene.path}.1`);
  scene.write('four\n');
  scene.start();
  expect(await scene.allOf(4)).toEqual(['one', 'two', 'three', 'four']);
});

test('lines whose acknowledgement was not noted come again under the same ids', async () => {
  scene.write('one\ntwo\n');
  scene.start();
  expect(await scene.allOf(2)).toEqual(['one', 'two']);
  await scene.drained();
  await scene.stop();
  const state = scene.statePath;
  copyFileSync(state, `${state}.old`);
  scene.write('three\n');
  scene.start();
  expect(await scene.allOf(3)).toEqual(['one', 'two', 'three']);
  await scene.stop();
  // Simulates a kill between the acknowledgement and saving the position.
  renameSync(`${state}.old`, state);
  scene.start();
  await until('the line came again', () => scene.acknowledged.length === 4);
  expect(scene.acknowledged[3]?.id).toBe(scene.acknowledged[2]?.id);
});

test('while the bus is away nothing is passed over', async () => {
  let isAway = true;
  scene.publishFault = () => isAway;
  scene.write('one\ntwo\n');
  scene.start();
  await scene.stop();
  scene.start();
  isAway = false;
  expect(await scene.allOf(2)).toEqual(['one', 'two']);
});

test('a file that is gone after a restart is followed by the one that took its place', async () => {
  scene.write('one\n');
  scene.start();
  await scene.drained();
  await scene.stop();
  writeFileSync(join(scene.folder, 'other'), 'two\n');
  renameSync(join(scene.folder, 'other'), scene.path);
  scene.start();
  expect(await scene.allOf(2)).toEqual(['one', 'two']);
});

/** Long enough to know a file by. */
const first = '2026-01-02T03:04:05Z the first line of this file';

test.each([
  ['app-2026-05-01.log', 'app-2026-05-02.log'],
  ['app.2.log', 'app.1.log'],
  ['yesterday', 'app.log.1'],
])('a file that became %s while nobody was following is read on, and then %s', async (older, newer) => {
  scene.write(`${first}\n`);
  scene.start();
  await scene.drained();
  await scene.stop();
  scene.write('two\n');
  await scene.rotateTo(join(scene.folder, older));
  scene.write('three\n');
  await scene.rotateTo(join(scene.folder, newer));
  writeFileSync(join(scene.folder, 'app-other.log'), 'of another program\n');
  scene.write('four\n');
  scene.start();
  expect(await scene.allOf(4)).toEqual([first, 'two', 'three', 'four']);
});

test('lines that release 0.1.0 may have delivered come again under the ids that it gave them', async () => {
  const text = 'one\n  at two\n';
  writeFileSync(scene.path, text);
  const { dev, ino } = statSync(scene.path);
  const state = { v: 1, path: scene.path, device: `${dev}`, inode: `${ino}`, generation: 3, offset: 0, anchor: '' };
  mkdirSync(dirname(scene.statePath));
  writeFileSync(scene.statePath, JSON.stringify({ ...state, modifiedUnixNs: '0' }));
  scene.start();
  await until('both', () => scene.acknowledged.length === 2);
  const idOf = (start: number, line: string): string =>
    unplacedId(['producer-1', scene.path, `${dev}`, `${ino}`, 3, start, line]);
  expect(scene.acknowledged.map(({ id }) => id)).toEqual([idOf(0, 'one'), idOf(4, '  at two')]);
});

describe('what a file is written in', () => {
  const texts = ['für', '\u4E0A\u0A00', 'end'];

  test.each([
    ['UTF-16 as PowerShell writes it', Buffer.from(`\uFEFF${texts.join('\r\n')}\r\n`, 'utf16le')],
    ['carriage returns alone', Buffer.from(`${texts.join('\r')}\r`)],
    ['UTF-16 with carriage returns alone', Buffer.from(`\uFEFF${texts.join('\r')}\r`, 'utf16le')],
    ['UTF-16, big end first', Buffer.from(`\uFEFF${texts.join('\n')}\n`, 'utf16le').swap16()],
    ['UTF-8 with a mark', Buffer.from(`\uFEFF${texts.join('\n')}\n`)],
  ])('%s is read, also after a restart', async (_, bytes) => {
    writeFileSync(scene.path, bytes.subarray(0, 10));
    scene.start();
    await until('it is open', () => scene.lagBytes() === 10 || scene.acknowledged.length > 0);
    await scene.stop();
    appendFileSync(scene.path, bytes.subarray(10));
    scene.start();
    expect(await scene.allOf(3)).toEqual(texts);
    expect(scene.warnings).toEqual([]);
  });

  test('lines that cannot be decoded are kept, and the setting is named once', async () => {
    writeFileSync(scene.path, Buffer.from('caf\xE9\nf\xFCr\nend\n', 'latin1'));
    scene.start();
    expect(await scene.allOf(3)).toEqual(['caf\uFFFD', 'f\uFFFDr', 'end']);
    expect(scene.warnings).toEqual([expect.stringMatching(/cannot be decoded.*producer\.fileEncoding/)]);
  });

  test('UTF-16 without a mark goes on at the next line once the setting names it', async () => {
    writeFileSync(scene.path, 'one\n', 'utf16le');
    scene.start();
    await scene.allOf(1);
    await scene.stop();
    expect(scene.warnings).toEqual([expect.stringContaining('producer.fileEncoding')]);
    appendFileSync(scene.path, 'für\nend\n', 'utf16le');
    scene.start(1000, 20, 'utf-16le');
    expect((await scene.allOf(3)).slice(1)).toEqual(['für', 'end']);
  });

  test('a compressed file is refused, once, until another one takes its place', async () => {
    writeFileSync(scene.path, gzipSync('one\n'));
    scene.start();
    await until('it is refused', () => scene.warnings.length > 0);
    expect(scene.fault()).toMatch(/app\.log is compressed with gzip: only text can be followed/);
    renameSync(scene.path, `${scene.path}.1.gz`);
    scene.write('two\n');
    expect(await scene.allOf(1)).toEqual(['two']);
    expect(scene.warnings.filter((text) => text.startsWith('cannot follow'))).toHaveLength(1);
  });
});

test('a stack trace is one record, and so is indented JSON; a line alone does not wait for the next one', async () => {
  scene.start();
  scene.write('ERROR no\n');
  expect(await scene.allOf(1)).toEqual(['ERROR no']);
  scene.write('WARN low\n\tat a.B.run(B.java:7)\n{\n  "level": "fatal",\n  "msg": "m"\n}\nlast\n');
  expect(await scene.allOf(4)).toEqual(['ERROR no', 'WARN low\n\tat a.B.run(B.java:7)', 'm', 'last']);
  expect(scene.acknowledged.map(({ level }) => level)).toEqual(['error', 'warn', 'fatal', 'info']);
});

test('a time that can be read in two ways gives way to that of arrival, and is told of once', async () => {
  const before = Date.now();
  scene.write('{"time":"03/04/2026 10:00","msg":"a"}\n{"time":"03/04/2026 10:01","msg":"b"}\n');
  scene.start();
  expect(await scene.allOf(2)).toEqual(['a', 'b']);
  expect(scene.acknowledged[0]?.timeUnixMs).toBeGreaterThanOrEqual(before);
  expect(scene.acknowledged[0]?.attributes).toEqual({ time: '03/04/2026 10:00' });
  expect(scene.warnings).toEqual([expect.stringMatching(/more than one way/)]);
});

describe('a file that is truncated after it was copied', () => {
  test.each([
    ['and the program appends', (text: string): void => scene.write(text)],
    [
      'and the program writes on at its old place',
      (text: string): void => {
        truncateSync(scene.path, 70_000);
        scene.write(text);
      },
    ],
  ])('%s: what the bus did not take in time is read in the copy, then the new lines', async (_, write) => {
    scene.write(`${first}\n`);
    scene.start();
    await scene.allOf(1);
    await scene.drained();
    let isAway = true;
    scene.publishFault = () => isAway;
    scene.write('two\nthree\n');
    await until('the bus is asked', () => scene.asked > 1);
    scene.write('four\nfi');
    copyFileSync(scene.path, `${scene.path}.1`);
    truncateSync(scene.path);
    write('new\n');
    // Written later than its copy, also for a file system that counts time in steps.
    utimesSync(scene.path, Date.now() / 1000, Date.now() / 1000 + 5);
    isAway = false;
    expect(await scene.allOf(6)).toEqual([first, 'two', 'three', 'four', 'fi', 'new']);
    expect(scene.warnings).toEqual([]);
  });

  test('while nobody was following: likewise', async () => {
    scene.write(`${first}\n`);
    scene.start();
    await scene.drained();
    await scene.stop();
    scene.write('two\n');
    copyFileSync(scene.path, `${scene.path}-20260102`);
    truncateSync(scene.path);
    scene.write('new\n');
    scene.start();
    expect(await scene.allOf(3)).toEqual([first, 'two', 'new']);
  });

  test('without a copy, yet after all of it was read: nothing is lost, nor is the unfinished last line', async () => {
    scene.write('one\ntw');
    scene.start();
    expect(await scene.allOf(1)).toEqual(['one']);
    truncateSync(scene.path);
    scene.write('new\n');
    expect(await scene.allOf(3)).toEqual(['one', 'tw', 'new']);
    expect(scene.warnings).toEqual([]);
  });

  test('without a copy the lost bytes are named', async () => {
    let isAway = true;
    scene.publishFault = () => isAway;
    scene.write('one\n');
    scene.start();
    await until('the bus is asked', () => scene.asked > 0);
    scene.write('lost\n');
    await until('its size is known', () => scene.lagBytes() === 9);
    truncateSync(scene.path);
    scene.write('new\n');
    isAway = false;
    expect(await scene.allOf(2)).toEqual(['one', 'new']);
    expect(scene.warnings).toEqual([expect.stringMatching(/at least 5 bytes .* are lost/)]);
  });
});

type Act = 'write' | 'half' | 'rotate' | 'truncate' | 'restart';

test('whatever order of writes, rotations, truncations and restarts: every line once, in order', async () => {
  const acts = fc.array(fc.constantFrom<Act>('write', 'write', 'half', 'rotate', 'truncate', 'restart'), {
    maxLength: 12,
  });
  await fc.assert(
    fc.asyncProperty(acts, async (script) => {
      const at = new Scene();
      const expected: string[] = [];
      let count = 0;
      let rotations = 0;
      try {
        at.start();
        for (const act of script) {
          if (act === 'write') {
            at.write(`line ${++count}\n`);
            expected.push(`line ${count}`);
          } else if (act === 'half') {
            at.write(`line ${++count} `);
            await polls(2);
            at.write(`is whole\n`);
            expected.push(`line ${count} is whole`);
          } else if (act === 'rotate' && existsSync(at.path)) {
            // A file that appears and is rotated between two polls is never followed.
            await until('the path is followed', () => existsSync(at.statePath));
            await at.rotateTo(`${at.path}.${++rotations}`);
          } else if (act === 'truncate' && existsSync(at.path)) {
            // What is cut off before it was read is lost to everybody.
            await at.allOf(expected.length);
            await at.drained();
            truncateSync(at.path);
            await at.drained();
          } else if (act === 'restart') {
            await at.stop();
            at.start();
          }
        }
        expect(await at.allOf(expected.length)).toEqual(expected);
      } finally {
        await at.end();
      }
    }),
    { numRuns: 60 },
  );
}, 120_000);
