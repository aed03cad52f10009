/** Times the web page in Chromium, from its address until it shows a given text. */
import { spawnSync } from 'node:child_process';
import { chromium } from 'playwright-core';
import { printLine } from '../progress.js';
import { measure } from './meter.js';
import type { Size, Timing } from './ranking.js';

const WAIT_MS_MAX = 60_000;

/** `pages` holds a feature, a URL and a text each. The CPU time is that of the browser and the servers together. */
export async function timePages(
  serverPids: readonly number[],
  size: Size,
  pages: readonly (readonly [feature: string, url: string, text: string])[],
): Promise<Timing[]> {
  const executablePath = spawnSync('which', ['chromium'], { encoding: 'utf8' }).stdout.trim();
  if (executablePath === '') {
    printLine('wide: the page is left out, because `chromium` is not installed');
    return [];
  }
  const server = await chromium.launchServer({ executablePath, args: ['--no-sandbox'] });
  try {
    const page = await (await chromium.connect(server.wsEndpoint())).newPage();
    const timings: Timing[] = [];
    for (const [feature, url, text] of pages) {
      const load = async (): Promise<void> => {
        await page.goto(url);
        await page.getByText(text).filter({ visible: true }).first().waitFor({ timeout: WAIT_MS_MAX });
      };
      // The process of the tab must exist before the processes are listed.
      await load();
      timings.push({ feature, size, ...(await measure([...serverPids, server.process().pid!], load)) });
    }
    return timings;
  } finally {
    await server.close();
  }
}
