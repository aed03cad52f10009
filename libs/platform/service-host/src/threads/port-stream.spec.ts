import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { buffer } from 'node:stream/consumers';
import { MessageChannel } from 'node:worker_threads';
import { PortStream } from './port-stream.js';

function pair(): readonly [PortStream, PortStream] {
  const { port1, port2 } = new MessageChannel();
  return [new PortStream(port1), new PortStream(port2)];
}

test('a reader that pauses holds the writer back, and later gets every byte', async () => {
  const [writer, reader] = pair();
  const chunks = Array.from({ length: 40 }, () => randomBytes(50_000));
  for (const chunk of chunks) writer.write(chunk);
  writer.end().resume();
  await once(reader, 'readable');
  expect(writer.writableLength).toBeGreaterThan(1_000_000);
  expect((await buffer(reader)).equals(Buffer.concat(chunks))).toBe(true);
  writer.destroy();
});

test('the last bytes of a side that times out still arrive', async () => {
  const [one, other] = pair();
  await once(one.setTimeout(1), 'timeout');
  one.write('bye');
  one.destroy();
  expect(String(await buffer(other))).toBe('bye');
});
