/** The request ElectLeaders, version 0, for all partitions. kafkajs does not have it. */
import { on } from 'node:events';
import { connect } from 'node:net';

const WITHIN_MS = 60_000;
const ELECT_LEADERS = 43;

/** Resolves with the number of partitions that got a new leader. */
export async function electPreferredLeaders(url: string): Promise<number> {
  const request = Buffer.alloc(22);
  request.writeInt32BE(request.length - 4);
  request.writeInt16BE(ELECT_LEADERS, 4);
  // After version and correlation id: no client id, no list of topics, and the time limit.
  request.writeInt16BE(-1, 12);
  request.writeInt32BE(-1, 14);
  request.writeInt32BE(WITHIN_MS, 18);
  const [host, port] = url.split(':');
  const socket = connect({ host, port: Number(port) });
  socket.write(request);
  let answer = Buffer.alloc(0);
  try {
    for await (const [chunk] of on(socket, 'data', { signal: AbortSignal.timeout(WITHIN_MS) })) {
      answer = Buffer.concat([answer, chunk as Buffer]);
      if (answer.length >= 4 && answer.length >= 4 + answer.readInt32BE()) break;
    }
  } finally {
    socket.destroy();
  }
  return electedIn(answer);
}

function electedIn(answer: Buffer): number {
  // After length, correlation id and throttle time.
  let at = 12;
  const int = (bytes: number): number => answer.readIntBE((at += bytes) - bytes, bytes);
  const skipText = (): void => {
    const length = int(2);
    at += Math.max(0, length);
  };
  let elected = 0;
  for (let topics = int(4); topics > 0; topics--) {
    skipText();
    for (let partitions = int(4); partitions > 0; partitions--) {
      at += 4;
      if (int(2) === 0) elected++;
      skipText();
    }
  }
  return elected;
}
