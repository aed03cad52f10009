import { connect } from 'node:net';
import { until } from '@muster/testing';
import { Registry } from 'prom-client';
import { HttpFront } from './http-front.js';
import { FLOW_READS_MAX } from './shedding/read-queue.js';
import { ReadShedder } from './shedding/read-shedder.js';

const head = (line: string): string => `${line} HTTP/1.1\r\nHost: a\r\n\r\n`;

test('writes and streams overtake a flood of reads, whose excess is refused before the application', async () => {
  const [front, metrics] = [new HttpFront(), new Registry()];
  const served: string[] = [];
  const warned: unknown[] = [];
  const logger = { warn: (facts: unknown) => void warned.push(facts) };
  front.shedWith(new ReadShedder((target) => target !== '/watch', { metrics, logger }));
  front.attach(({ method, url }, response) => {
    served.push(`${method} ${url}`);
    response.end();
  });
  front.openApplication();
  const client = connect(await front.listen('127.0.0.1', 0), '127.0.0.1');
  let text = '';
  client.on('data', (bytes) => (text += String(bytes)));
  try {
    client.write(head('GET /a').repeat(FLOW_READS_MAX + 2) + head('POST /a') + head('GET /watch'));
    await until('all answers', () => text.match(/HTTP\/1\.1 /g)?.length === FLOW_READS_MAX + 4);
    expect(served.slice(0, 3)).toEqual(['POST /a', 'GET /watch', 'GET /a']);
    expect(text.match(/ 503 [^{]*Retry-After: 1\r\n[^}]*"OVERLOADED"/g)).toHaveLength(
      FLOW_READS_MAX + 4 - served.length,
    );
    expect(await metrics.metrics()).toContain('http_reads_shed_total{reason="full"} 2');
    expect(warned).toEqual([{ flow: '127.0.0.1 /a ', untold: 0 }]);
  } finally {
    client.destroy();
    await front.close();
  }
});
