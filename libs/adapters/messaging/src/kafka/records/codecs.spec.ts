/** @slow */
import { randomBytes } from 'node:crypto';
import zlib from 'node:zlib';
import { type Compression, COMPRESSIONS } from '../../shared/kafka-options.js';
import { codecOf, unpack, UNPACKED_BYTES_MAX } from './codecs.js';
import { lz4BytesMax, snappyBlocks } from './packed-sizes.js';

const packing = COMPRESSIONS.filter((name): name is Exclude<Compression, 'none'> => name !== 'none');

describe.each(packing)('the codec %s', (name) => {
  const number = COMPRESSIONS.indexOf(name);

  it.each([1, 100, 65_536, 5_000_000])('gives %d bytes back as they were', async (size) => {
    const bytes = Buffer.concat([randomBytes(Math.ceil(size / 2)), Buffer.alloc(Math.floor(size / 2), 'muster ')]);
    expect((await unpack(number, await codecOf(name).pack(bytes))).equals(bytes)).toBe(true);
  });

  it('refuses what would unpack to more than memory should hold', async () => {
    const bomb = await codecOf(name).pack(Buffer.alloc(UNPACKED_BYTES_MAX + 1));
    await expect((async () => unpack(number, bomb))()).rejects.toThrow(/at most|larger than/);
  });
});

describe('the size of packed bytes', () => {
  it('is read from blocks as the producers of Java write them, too', async () => {
    const [first, second] = [
      await codecOf('snappy').pack(Buffer.from('one')),
      await codecOf('snappy').pack(Buffer.from('two')),
    ];
    const framed = Buffer.concat([
      Buffer.from([0x82, ...Buffer.from('SNAPPY'), 0, 0, 0, 0, 1, 0, 0, 0, 1]),
      ...[first, second].flatMap((block) => [Buffer.from([0, 0, 0, block.length]), block]),
    ]);
    expect((await unpack(2, framed)).toString()).toBe('onetwo');
    expect(() => snappyBlocks(framed, 5)).toThrow('at most 5 are taken');
    expect(() => snappyBlocks(framed.subarray(0, -1), 100)).toThrow('cut');
  });

  it('counts what the blocks can hold, not what a block might', async () => {
    const frame = await codecOf('lz4').pack(Buffer.from('a few bytes'));
    expect(lz4BytesMax(frame, 4096)).toBeLessThan(4096);
  });
});

it('a stream of another compression is named as such', async () => {
  await expect((async () => unpack(3, zlib.gzipSync('x')))()).rejects.toThrow('no LZ4 frame');
});
