/** Checks what users with colour blindness can distinguish. */
import type { Locator, Page } from 'playwright-core';

export const VISION_DEFICIENCIES = ['achromatopsia', 'deuteranopia'] as const;

/** Emulates a vision deficiency on the page, including in screenshots. */
export async function seeAs(page: Page, type: (typeof VISION_DEFICIENCIES)[number]): Promise<void> {
  const session = await page.context().newCDPSession(page);
  await session.send('Emulation.setEmulatedVisionDeficiency', { type });
}

/** Which pixels of an element differ from the background, whose colour is taken from its corner. */
export async function foregroundOf(element: Locator): Promise<readonly boolean[]> {
  const png = (await element.screenshot()).toString('base64');
  const helper = await element.page().context().newPage();
  const pixels = await helper.evaluate(async (data) => {
    const bitmap = await createImageBitmap(await (await fetch(`data:image/png;base64,${data}`)).blob());
    const canvas = new OffscreenCanvas(32, 32).getContext('2d');
    canvas?.drawImage(bitmap, 0, 0, 32, 32);
    return [...(canvas?.getImageData(0, 0, 32, 32).data ?? [])];
  }, png);
  await helper.close();
  const greys = Array.from({ length: 32 * 32 }, (_, at) => {
    const [red = 0, green = 0, blue = 0] = pixels.slice(4 * at, 4 * at + 3);
    return 0.3 * red + 0.59 * green + 0.11 * blue;
  });
  return greys.map((grey) => Math.abs(grey - (greys[0] ?? 0)) > 40);
}
