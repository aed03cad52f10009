/**
 * Takes the pictures that the README and the manual show. It needs PostgreSQL, and runs for seven minutes.
 *
 *     npm run build && node apps/dashboard/testing/screenshot.ts docs/images
 */
import { join } from 'node:path';
import { launch, open } from './browser.ts';
import { withShop } from './pictured-shop.ts';

const PICTURES = { overview: '', service: 'services/catalog', problem: 'problem?key=service/catalog' };

const [folder] = process.argv.slice(2);
if (folder === undefined) {
  console.error('name the folder that the pictures go to');
  process.exit(2);
}

await withShop(async (url) => {
  const browser = await launch();
  for (const [name, path] of Object.entries(PICTURES)) {
    const { page } = await open(browser, `${url}/ui/${path}`, { viewport: { width: 1280, height: 800 } });
    await page.locator('main svg[preserveAspectRatio]').first().waitFor();
    await page.screenshot({ path: join(folder, `${name}.png`) });
  }
  await browser.close();
});
