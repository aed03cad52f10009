/** `time-to-text.ts URL TEXT` prints the milliseconds until a page shows that text, for some loads with an empty cache. */
import { launch, open } from './browser.ts';

const LOADS = 7;
const [url = '', text = ''] = process.argv.slice(2);
const browser = await launch();
const times: number[] = [];
while (times.length < LOADS) {
  const { page } = await open(browser, url);
  const time = await page.waitForFunction(
    (wanted) => document.body.textContent.includes(wanted) && performance.now(),
    text,
  );
  times.push(Number(await time.jsonValue()));
  await page.context().close();
}
await browser.close();
console.log(JSON.stringify(times));
