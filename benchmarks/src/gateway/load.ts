/** Requests at a steady rate, sent when they are due and not when the last one was answered. */
import { Agent, request } from 'node:http';

export interface Answered {
  /** Since the load began. Milliseconds. */
  readonly atMs: number;
  readonly waitedMs: number;
  /** Empty on success. */
  readonly fault: string;
}

/** The request timeout. */
export const TIMEOUT_MS = 20_000;

/** Sends GETs, which proxies may retry. */
export async function load(url: string, perSecond: number, seconds: number): Promise<readonly Answered[]> {
  const agent = new Agent({ keepAlive: true, maxSockets: 2000 });
  const answers = await steadily((startedMs) => ask(url, agent, startedMs), perSecond, seconds);
  agent.destroy();
  return answers;
}

/** `send` receives the start time of the load. */
async function steadily(
  send: (startedMs: number) => Promise<Answered>,
  perSecond: number,
  seconds: number,
): Promise<readonly Answered[]> {
  const startedMs = performance.now();
  const all: Promise<Answered>[] = [];
  await new Promise<void>((resolve) => {
    const timer = setInterval(() => {
      const due = Math.min(perSecond * seconds, ((performance.now() - startedMs) / 1000) * perSecond);
      while (all.length < due) all.push(send(startedMs));
      if (all.length < perSecond * seconds) return;
      clearInterval(timer);
      resolve();
    }, 2);
  });
  return Promise.all(all);
}

function ask(url: string, agent: Agent, startedMs: number): Promise<Answered> {
  const sentMs = performance.now();
  return new Promise((resolve) => {
    const done = (fault: string): void =>
      resolve({ atMs: sentMs - startedMs, waitedMs: performance.now() - sentMs, fault });
    const outgoing = request(url, { agent, timeout: TIMEOUT_MS }, (answer) => {
      answer.on('error', (error) => done(error.message));
      answer.on('end', () => done(answer.statusCode === 200 ? '' : `status ${answer.statusCode}`)).resume();
    });
    outgoing.on('timeout', () => outgoing.destroy(new Error('no answer in time')));
    outgoing.on('error', (error) => done(error.message)).end();
  });
}
