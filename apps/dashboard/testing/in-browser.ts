/** The fixture of the e2e specs: a real browser, and a real gateway in front of made-up members. */
import { freePort } from '@muster/testing';
import type { Browser } from 'playwright-core';
import { findChromium, launch } from './browser.ts';
import { fleetOf, type Scene } from './fleet.ts';
import { runGateway, type RunningGateway } from './gateway.ts';
import { StandIn } from './stand-in.ts';

/** Set while the tests of `describeInBrowser` run. Each spec has its own copy of this module. */
export let standIn: StandIn;
export let gateway: RunningGateway;
export let browser: Browser;

/** Without Chromium the tests are left to do, except in CI, where they fail. */
export function describeInBrowser(
  subject: string,
  fleet: { readonly count: number; readonly scene: Scene; readonly hasQuietLogs?: boolean },
  tests: () => void,
): void {
  if (findChromium() === null && process.env['CI'] === undefined)
    return test.todo(`${subject} in a browser: no Chromium was found`);
  describe(`${subject} in a browser`, () => {
    beforeAll(async () => {
      standIn = await StandIn.start(fleetOf(fleet.count, fleet.scene, Date.now()));
      standIn.logs.isLively = !fleet.hasQuietLogs;
      [gateway, browser] = await Promise.all([runGateway([standIn.url], await freePort()), launch()]);
    });
    afterEach(() => Promise.all(browser.contexts().map((context) => context.close())));
    afterAll(async () => {
      await browser?.close();
      await gateway?.close();
      await standIn?.close();
    });
    tests();
  });
}
