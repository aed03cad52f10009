/**
 * The rate of a real service on its page: it is new, and then its coordinator stands still.
 *
 * @minutes 4
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Performance } from '@muster/contracts';
import { TestServer } from '@muster/test-cluster';
import { until } from '@muster/testing';
import { launch, open } from '../testing/browser.ts';

const PER_SECOND = 13;
/** Longer than the time that one report can cover. */
const PAUSE_MS = 100_000;
/** It makes up for late timers, so that its rate is steady on a busy machine too. */
const STEADY = `
  const http = require('node:http');
  const server = http.createServer((_, out) => out.end()).listen(0, '127.0.0.1', () => {
    const startMs = performance.now();
    let count = 0;
    setInterval(() => {
      for (; count < ((performance.now() - startMs) * ${PER_SECOND}) / 1000; count++)
        http.get('http://127.0.0.1:' + server.address().port, (answer) => answer.resume());
    }, 100);
  });`;

test('the average of a new service leaves out the time before it, and a pause of the coordinator draws no peak', async () => {
  const [server, browser] = await Promise.all([TestServer.plan(), launch()]);
  const hasRates = (count: number): Promise<unknown> =>
    until(
      `${count} rates`,
      async () => {
        const { lines } = JSON.parse(
          await server.read('/cluster/performance?key=service/steady&minutes=15'),
        ) as Performance;
        return (lines?.perSecond.filter(Boolean).length ?? 0) >= count;
      },
      120_000,
      () => sleep(1000),
    );
  try {
    const { pid } = await server.startOpen({});
    // Whole steps without the service come first.
    await sleep(35_000);
    await server.join('steady', {}, STEADY);
    await hasRates(2);
    process.kill(pid, 'SIGSTOP');
    await sleep(PAUSE_MS).finally(() => process.kill(pid, 'SIGCONT'));
    await hasRates(5);
    const { page } = await open(browser, `${server.url}/ui/services/steady`);
    const chart = page.getByRole('figure').filter({ has: page.getByRole('slider', { name: 'Rate' }) });
    await chart.getByRole('slider').press('End');
    const texts = [
      await chart.locator('figcaption small').innerText(),
      await page.locator('main > dl dd').first().innerText(),
    ];
    const rates = Array.from(texts.join().matchAll(/([\d.]+)\/s/g), ([, rate]) => Number(rate));
    expect(rates.length).toBeGreaterThanOrEqual(2);
    expect(rates.filter((rate) => Math.abs(rate / PER_SECOND - 1) > 0.2)).toEqual([]);
    await page.getByRole('link', { name: 'Overview' }).click();
    await page.getByRole('row', { name: /^steady .* 1[2-4]\/s 0%/ }).waitFor();
  } finally {
    await Promise.all([browser.close(), server.close()]);
  }
}, 480_000);
