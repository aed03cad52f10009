import { TestTimers, turns } from '@muster/testing';
import { type Found, lookUpBy, type NameSources } from './look-up.js';
import { MemberResolver } from './member-resolver.js';
import { listsOtherSources, parseSearchRules } from './system-files.js';

/** A resolver whose lookups end when the test says so. */
function scripted() {
  const timers = new TestTimers();
  const asked: { name: string; resolve: (found: Found) => void; reject: (error: Error) => void }[] = [];
  const resolver = new MemberResolver(
    (name) => new Promise((resolve, reject) => asked.push({ name, resolve, reject })),
    timers,
  );
  /** `outcome` is an address, or the code of an error. */
  const end = async (name: string, outcome: string): Promise<void> => {
    const lookup = asked.findLast((each) => each.name === name);
    if (outcome.startsWith('E')) lookup?.reject(Object.assign(new Error(outcome), { code: outcome }));
    else lookup?.resolve({ addresses: [outcome], isFromNameServer: true });
    await turns();
  };
  const find = (name: string): Promise<unknown> => resolver.find(name).catch(({ code }: { code: string }) => code);
  const findAfter = async (name: string, waitMs: number): Promise<unknown> =>
    (await Promise.all([find(name), timers.advance(waitMs)]))[0];
  const know = (name: string, address: string): Promise<unknown> => Promise.all([find(name), end(name, address)]);
  return { resolver, timers, asked, end, find, findAfter, know };
}

test('all who ask for a name share one lookup, and the next one finds a new address', async () => {
  const { asked, end, find } = scripted();
  const both = Promise.all([find('shop'), find('shop'), find('10.0.0.9')]);
  await end('shop', '10.0.0.1');
  expect([await both, asked.length]).toEqual([[['10.0.0.1'], ['10.0.0.1'], ['10.0.0.9']], 1]);
  expect((await Promise.all([find('shop'), end('shop', '10.0.0.2')]))[0]).toEqual(['10.0.0.2']);
});

test('while all names go unanswered, a member keeps its address', async () => {
  const { end, find, findAfter, know } = scripted();
  await know('shop', '10.0.0.1');
  expect([await findAfter('shop', 200), await find('shop')]).toEqual([['10.0.0.1'], ['10.0.0.1']]);
  await end('shop', 'EAI_AGAIN');
  expect(await findAfter('shop', 200)).toEqual(['10.0.0.1']);
});

test('a name that alone goes unanswered loses its address, fails quickly, and resolves as soon as it is answered', async () => {
  const { end, find, findAfter, know } = scripted();
  await know('shop', '10.0.0.1');
  await findAfter('shop', 200);
  await know('mail', '10.0.0.2');
  await end('shop', 'EAI_AGAIN');
  expect(await findAfter('shop', 200)).toBe('EAI_AGAIN');
  await end('shop', '10.0.0.3');
  expect((await Promise.all([find('shop'), end('shop', 'ENOTFOUND')]))[0]).toBe('ENOTFOUND');
  expect(await findAfter('shop', 3000)).toBe('EAI_AGAIN');
});

test('recent addresses come at once, and are renewed in the background', async () => {
  const { resolver, timers, asked, end } = scripted();
  let failures = 0;
  const recent = (): Promise<readonly string[]> => resolver.recent('shop', () => (failures += 1));
  expect((await Promise.all([recent(), timers.advance(600)]))[0]).toEqual([]);
  await end('shop', '10.0.0.1');
  expect([await recent(), asked.length]).toEqual([['10.0.0.1'], 1]);
  await timers.advance(5000);
  expect(await recent()).toEqual(['10.0.0.1']);
  await end('shop', 'ENOTFOUND');
  expect([await recent(), failures]).toEqual([[], 1]);
});

test.each([
  ['unknown', 'printer', ['printer']],
  ['silent', 'printer', []],
  ['silent', 'printer.local', ['printer.local']],
  ['silent', 'shop.cluster.local', []],
] as const)('with name servers that say %s, other sources are asked for %s: %j', async (answer, name, expected) => {
  const asked: string[] = [];
  const sources: NameSources = {
    readSystem: () => ({ hosts: new Map(), search: { domains: [], ndots: 1 }, hasOtherSources: true }),
    askNameServers: () => Promise.resolve(answer),
    askSystem: (given) => Promise.resolve({ addresses: [String(asked.push(given))], isFromNameServer: false }),
  };
  await lookUpBy(sources)(name).catch(() => undefined);
  expect(asked).toEqual(expected);
});

test('the environment and the host name count as they do for the system', () => {
  expect(parseSearchRules('', {}, 'web-1.corp.example')).toEqual({ domains: ['corp.example'], ndots: 1 });
  const env = { LOCALDOMAIN: 'a b.', RES_OPTIONS: 'ndots:3' };
  expect(parseSearchRules('search c\noptions ndots:5', env, 'web-1')).toEqual({ domains: ['a', 'b'], ndots: 3 });
  const lines = ['', 'hosts: files [NOTFOUND=continue] dns # mdns', 'hosts: files resolve [!UNAVAIL=return] dns'];
  expect(lines.map(listsOtherSources)).toEqual([false, false, true]);
});
