import { detectExternalHosts } from './external-hosts.js';
import { Series } from './series.js';
import { noTotals, createUse } from './totals.js';

test('a busy host that is called outside of any route is a dependency, but the webhook of a large customer is not', () => {
  const [vendor, large] = ['https://flags.example:443', 'https://c0.example:443'];
  const uses = Array.from({ length: 8 }, (_, index) => ({
    ...createUse(`https://c${index}.example:443`),
    n: index ? 100 : 600,
  }));
  const hosts = [...uses, { to: vendor, n: 600 }].map(({ to, n }) => new Series(to, 0, { ...noTotals(), n }));
  const isExternal = detectExternalHosts(
    [new Series('POST /hooks', 0, { ...noTotals(), n: 1300, uses }), ...hosts],
    0,
  )!;
  expect([vendor, large].map(isExternal)).toEqual([false, true]);
});
