import { externalHostsOf } from './external-hosts.js';
import { Series } from './series.js';
import { noTotals, noUse } from './totals.js';

test('a busy host that no work calls is a dependency, and a large customer is not', () => {
  const [vendor, large] = ['https://flags.example:443', 'https://c0.example:443'];
  const uses = Array.from({ length: 8 }, (_, at) => ({ ...noUse(`https://c${at}.example:443`), n: at ? 100 : 600 }));
  const hosts = [...uses, { to: vendor, n: 600 }].map(({ to, n }) => new Series(to, 0, { ...noTotals(), n }));
  const isExternal = externalHostsOf([new Series('POST /hooks', 0, { ...noTotals(), n: 1300, uses }), ...hosts], 0)!;
  expect([vendor, large].map(isExternal)).toEqual([false, true]);
});
