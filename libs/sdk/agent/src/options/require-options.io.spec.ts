import { Registry } from 'prom-client';
import { Agent } from '../agent.js';
import type { AgentOptions } from './options.js';

const good = { service: 'billing', coordinators: ['http://127.0.0.1:1'] };

test.each([
  [undefined, /^an agent needs options/],
  [{ coordinators: [] }, /^service is undefined: say what this node serves/],
  [{ service: 'billing' }, /^coordinators is undefined: list the addresses/],
  [{ ...good, coordinators: 'http://127.0.0.1:1' }, /^coordinators is 'http:\/\/127.0.0.1:1': list the/],
  [{ service: 'billing', coordinator: [] }, /^the agent has no option coordinator: write coordinators$/],
  [{ ...good, httpURL: 'http://127.0.0.1:2' }, /^the agent has no option httpURL: write httpUrl$/],
  [{ ...good, node_id: 'a' }, /^the agent has no option node_id: write nodeId$/],
  [{ ...good, httpUrl: Promise.resolve('') }, /^httpUrl is of type Promise: give it a string/],
  [{ ...good, httpUrl: 'localhost:9000' }, /^httpUrl is 'localhost:9000': write it as http:\/\/host:port$/],
  [{ ...good, heartbeat: 500 }, /^heartbeat is 500: write it as/],
  [{ ...good, heartbeat: { intervalMs: '500' } }, /^heartbeat.intervalMs is '500': give it a whole number/],
  [{ ...good, probe: { port: '7070' } }, /^probe.port is '7070': give it a whole number/],
  [{ ...good, probe: { port: Number.NaN } }, /^probe.port is NaN: give it a whole number/],
  [{ ...good, probe: { port: 65_536 } }, /^probe.port is 65536: give it a whole number/],
  [{ ...good, tags: ['blue'] }, /^tags is of type Array/],
  [{ ...good, worker: 'false' }, /^worker is 'false': give it true or false$/],
  [{ ...good, logger: true }, /^logger is true: give it a logger/],
  [{ ...good, metrics: true }, /^metrics is true: give it a Registry/],
  [{ ...good, token: Buffer.from('secret') }, /^token is of type Buffer: give it a string/],
  [{ ...good, bus: 'kafka://user:secret@broker' }, /^bus is of type string: give it a MessageBus/],
])('%j is refused with a one-line error that says how to fix it', (options, message) => {
  expect(() => new Agent(options as AgentOptions)).toThrow(message);
});

test('an agent ignores options that are undefined, and options that belong to a client', () => {
  const options: unknown = { ...good, nodeId: undefined, zone: undefined, logger: undefined, timeoutMs: 5 };
  const agent = new Agent(options as AgentOptions);
  agent.stop();
  expect(agent.nodeId).toMatch(/^billing-/);
});

test('a second agent on the same metrics registry gets an error that asks for a separate registry', () => {
  const metrics = new Registry();
  new Agent({ ...good, metrics }).stop();
  expect(() => new Agent({ ...good, metrics })).toThrow(/give each agent a Registry of its own/);
});

test.each([
  [{}, [/cannot be probed.*set httpUrl/]],
  [{ probe: false, gossip: {} }, [/ignores options that it does not have: gossip$/]],
  [{ probe: { host: '127.0.0.1' }, timeoutMs: 5 }, []],
  [{ httpUrl: 'http://127.0.0.1:2' }, []],
])('%j gets the warnings %p', (options, expected) => {
  const lines: string[] = [];
  const logger = { log: () => {}, error: () => {}, warn: (line: string) => void lines.push(line) };
  new Agent({ ...good, ...options, logger } as AgentOptions).stop();
  expect(lines).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
});
