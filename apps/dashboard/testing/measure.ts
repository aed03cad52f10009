/**
 * Measures the page that was built last, with made-up members behind a real gateway, and prints the results as JSON:
 *
 *     npm run bench -- page [--members 1000] [--seconds 30]
 */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { freePort, until } from '@muster/testing';
import type { Browser, Page } from 'playwright-core';
import { launch } from './browser.ts';
import { fleetOf } from './fleet.ts';
import { runGateway } from './gateway.ts';
import { StandIn } from './stand-in.ts';

const FILES = fileURLToPath(new URL('../dist/web/', import.meta.url));
const SIZE = { width: 1440, height: 900 };
const LOADS = 7;
const CHANGES_PER_SECOND = 100;
const WHEEL_EVERY_MS = 100;
/** The browser reports tasks that block the page for longer than this. Milliseconds. */
const LONG_MS = 50;

interface Measured {
  readonly case: string;
  readonly metric: string;
  readonly unit: string;
  readonly samples: readonly number[];
}

interface Change {
  readonly nodeId: string;
  readonly atUnixMs: number;
}
/** Measurements recorded inside the page. */
interface Noted {
  verdictMs?: number;
  readonly tasks: number[];
  readonly seen: Change[];
}
const noted = (page: Page): Promise<Noted> => page.evaluate('noted');

/** Runs in the page before everything else. A change is seen once the frame that shows it has been drawn. */
const WATCHES = `
  globalThis.noted = { tasks: [], seen: [] };
  new PerformanceObserver((list) => {
    for (const { duration } of list.getEntries()) noted.tasks.push(duration);
  }).observe({ type: 'longtask' });
  const afterFrame = (then) => requestAnimationFrame(() => setTimeout(then));
  new MutationObserver((records) => {
    if (noted.verdictMs === undefined && /(is|are) down/.test(document.querySelector('main header')?.textContent))
      afterFrame(() => (noted.verdictMs ??= performance.now()));
    const nodeIds = records.flatMap(({ type, target }) =>
      type === 'attributes' && target.localName === 'i' ? (target.closest('[data-node]')?.dataset.node ?? []) : []);
    if (nodeIds.length > 0)
      afterFrame(() => {
        const atUnixMs = performance.timeOrigin + performance.now();
        for (const nodeId of nodeIds) noted.seen.push({ nodeId, atUnixMs });
      });
  }).observe(document, { subtree: true, childList: true, attributes: true, attributeFilter: ['class'] });
`;

const { values } = parseArgs({
  options: { members: { type: 'string', default: '1000' }, seconds: { type: 'string', default: '30' } },
});
const [members, seconds] = [Number(values.members), Number(values.seconds)];

async function openPage(browser: Browser, url: string): Promise<Page> {
  const page = await (await browser.newContext({ viewport: SIZE })).newPage();
  await page.addInitScript(WATCHES);
  await page.goto(url);
  await until('a verdict', async () => (await noted(page)).verdictMs !== undefined);
  return page;
}

/** The gzipped size of all files but the pages that are loaded on demand: an upper bound for the first load. */
const firstLoadKb = (): number =>
  readdirSync(FILES, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.gz') && !name.includes('page-'))
    .reduce((sum, name) => sum + statSync(join(FILES, name)).size / 1024, 0);

async function verdicts(browser: Browser, url: string): Promise<number[]> {
  const took: number[] = [];
  for (let at = 0; at < LOADS; at += 1) {
    const page = await openPage(browser, url);
    took.push((await noted(page)).verdictMs ?? Number.NaN);
    await page.context().close();
  }
  return took;
}

/** Members change and the page is scrolled meanwhile, down to its end and up again. */
async function underLoad(page: Page, standIn: StandIn): Promise<Change[]> {
  const healthy = [...standIn.fleet.members.values()].filter(({ status }) => status === 'HEALTHY');
  const changes: Change[] = [];
  const startedMs = performance.now();
  const changing = setInterval(() => {
    const due = Math.floor(((performance.now() - startedMs) / 1000) * CHANGES_PER_SECOND);
    while (changes.length < due) {
      const [at, round] = [changes.length % healthy.length, Math.floor(changes.length / healthy.length)];
      const nodeId = healthy[at]?.nodeId ?? '';
      const atUnixMs = performance.timeOrigin + performance.now();
      const status = round % 2 === 0 ? 'DEGRADED' : 'HEALTHY';
      standIn.change(nodeId, { status, healthScore: round % 2 === 0 ? 61 : 95, changedAtUnixMs: Math.floor(atUnixMs) });
      changes.push({ nodeId, atUnixMs });
    }
  }, 1);
  await page.mouse.move(SIZE.width / 3, SIZE.height / 2);
  for (let turn = 0; performance.now() - startedMs < seconds * 1000; turn += 1) {
    await page.mouse.wheel(0, turn % 100 < 50 ? 300 : -300);
    await new Promise((wake) => setTimeout(wake, WHEEL_EVERY_MS));
  }
  clearInterval(changing);
  return changes;
}

/** After a garbage collection. It has to be the same for any `--seconds`. */
async function heapMib(page: Page): Promise<number> {
  await page.evaluate('void noted.seen.splice(0)');
  const tools = await page.context().newCDPSession(page);
  await tools.send('HeapProfiler.collectGarbage');
  return (await tools.send('Runtime.getHeapUsage')).usedSize / 1024 ** 2;
}

/** How long after its commit each change was on the screen. */
function delays(changes: readonly Change[], seen: readonly Change[]): number[] {
  const times = Map.groupBy(seen, ({ nodeId }) => nodeId);
  return changes.flatMap(({ nodeId, atUnixMs }) => {
    const shown = times.get(nodeId)?.find((one) => one.atUnixMs >= atUnixMs);
    return shown === undefined ? [] : [shown.atUnixMs - atUnixMs];
  });
}

const standIn = await StandIn.start(fleetOf(members, 'failures', Date.now()));
const gateway = await runGateway([standIn.url], await freePort());
const browser = await launch();
const measured: Measured[] = [
  { case: 'first load', metric: 'all files, compressed', unit: 'KB', samples: [firstLoadKb()] },
  {
    case: `${members} members`,
    metric: 'until the first verdict',
    unit: 'ms',
    samples: await verdicts(browser, `${gateway.url}/ui/`),
  },
];
for (const name of ['overview', 'members'] as const) {
  const page = await openPage(browser, `${gateway.url}/ui/`);
  if (name === 'members') {
    await page.getByRole('link', { name: 'Members', exact: true }).click();
    await page.locator('tbody tr').nth(20).waitFor();
  }
  await page.evaluate('void noted.tasks.splice(0)');
  const changes = await underLoad(page, standIn);
  const { tasks, seen } = await noted(page);
  const situation = `${name}, ${CHANGES_PER_SECOND} changes/s, scrolled`;
  measured.push(
    { case: situation, metric: `tasks over ${LONG_MS} ms`, unit: 'count', samples: [tasks.length] },
    { case: situation, metric: 'the longest of them', unit: 'ms', samples: [Math.max(0, ...tasks)] },
    { case: situation, metric: 'heap at the end', unit: 'MiB', samples: [await heapMib(page)] },
  );
  if (name === 'overview')
    measured.push({ case: situation, metric: 'from commit to screen', unit: 'ms', samples: delays(changes, seen) });
  await page.context().close();
}
await browser.close();
await Promise.all([gateway.close(), standIn.close()]);
console.log(JSON.stringify(measured));
process.exit(0);
