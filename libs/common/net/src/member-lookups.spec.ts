import { queueLookups, shareLookups } from './member-lookups.js';

const { jest } = import.meta as unknown as { jest: typeof globalThis.jest };

const TIMEOUT_MS = 8000;
const at = (address: string) => [{ address, family: 4 }];

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

/** Answers known names at once, refuses names that begin with `typo`, and leaves all others to time out. */
function createResolver(hosts: Record<string, string>) {
  const seen = { asked: [] as string[], running: 0, runningMax: 0 };
  const find = async (host: string) => {
    seen.asked.push(host);
    seen.runningMax = Math.max(seen.runningMax, ++seen.running);
    const isSilent = !(host in hosts) && !host.startsWith('typo');
    await new Promise((resolve) => setTimeout(resolve, isSilent ? TIMEOUT_MS : 1));
    seen.running -= 1;
    if (host in hosts) return at(hosts[host]!);
    throw new Error(isSilent ? 'EAI_AGAIN' : 'ENOTFOUND');
  };
  return { find, seen };
}

async function outcomeAfter(ms: number, asked: Promise<unknown>): Promise<unknown> {
  let outcome: unknown = 'pending';
  void asked.catch((error: Error) => error.message).then((value) => (outcome = value));
  await jest.advanceTimersByTimeAsync(ms);
  return outcome;
}

test('a hundred connections to a silent name share one lookup, and delay no other name', async () => {
  const { find, seen } = createResolver({ live: '10.0.0.1' });
  const shared = shareLookups(find);
  for (let count = 0; count < 100; count++) shared('gone').catch(() => undefined);
  expect(await outcomeAfter(5, shared('live'))).toEqual(at('10.0.0.1'));
  expect(seen.asked).toEqual(['gone', 'live']);
});

test('probes of silent names take one lookup at a time, and a known member is found all along', async () => {
  const { find, seen } = createResolver({ live: '10.0.0.1' });
  const queued = queueLookups(find);
  await outcomeAfter(5, queued('live'));
  for (let second = 0; second < 120; second++) {
    for (const host of ['gone-1', 'gone-2']) queued(host).catch(() => undefined);
    expect(await outcomeAfter(1000, queued('live'))).toEqual(at('10.0.0.1'));
  }
  expect(seen.runningMax).toBe(1);
  expect(seen.asked.filter((host) => host === 'gone-1')).toHaveLength(3);
});

test('a name that timed out loses its address, and is found again after its rest', async () => {
  const hosts: Record<string, string> = { pod: '10.0.0.1' };
  const queued = queueLookups(createResolver(hosts).find);
  await outcomeAfter(5, queued('pod'));
  delete hosts['pod'];
  await outcomeAfter(TIMEOUT_MS + 5, queued('pod'));
  expect(await outcomeAfter(0, queued('pod'))).toBe('EAI_AGAIN');
  hosts['pod'] = '10.0.0.2';
  await jest.advanceTimersByTimeAsync(4 * TIMEOUT_MS);
  expect(await outcomeAfter(5, queued('pod'))).toEqual(at('10.0.0.2'));
});

test('while the resolver answers, nothing is cached: neither an address nor a refusal', async () => {
  const hosts: Record<string, string> = {};
  const queued = queueLookups(createResolver(hosts).find);
  expect(await outcomeAfter(5, queued('typo'))).toBe('ENOTFOUND');
  for (const address of ['10.0.0.1', '10.0.0.2']) {
    hosts['typo'] = address;
    expect(await outcomeAfter(5, queued('typo'))).toEqual(at(address));
  }
});
