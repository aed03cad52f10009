import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Counter, type Metric, Registry } from 'prom-client';
import { sendMetrics } from './metrics-answer.js';

test.each([
  ['gzip', 'gzip'],
  ['gzip;q=0, identity', null],
])(
  'a client that accepts %s gets the encoding %s, and a metric in parts under one head',
  async (accepted, encoding) => {
    const registry = new Registry();
    registry.setDefaultLabels({ node: 'n1' });
    const head = { name: 'work_total', help: 'Work.', type: 'counter' };
    const listParts = () => ['a', 'b'].map((route) => ({ ...head, values: [{ value: 1, labels: { route } }] }));
    registry.registerMetric({ ...head, listParts } as unknown as Metric);
    new Counter({ name: 'plain_total', help: 'Plain.', registers: [registry] }).inc(2);
    const server = createServer((_, response) => void sendMetrics(registry, response)).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const response = await fetch(url, { headers: { 'accept-encoding': accepted } });
    const text = await response.text();
    server.close().closeAllConnections();
    expect(response.headers.get('content-encoding')).toBe(encoding);
    expect(text.split('\n')).toEqual([
      '# HELP work_total Work.',
      '# TYPE work_total counter',
      'work_total{route="a",node="n1"} 1',
      'work_total{route="b",node="n1"} 1',
      '# HELP plain_total Plain.',
      '# TYPE plain_total counter',
      'plain_total{node="n1"} 2',
      '',
    ]);
  },
);
