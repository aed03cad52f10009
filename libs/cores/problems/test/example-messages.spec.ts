/**
 * Keeps MESSAGES.md equal to what the code says for each kind of cause. `npm run docs:messages` rewrites that file.
 *
 * @slow
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { CAUSE_TRAITS } from '../src/links/traits.js';
import type { ProblemNotification } from '../src/notify/notification.js';
import { textOf } from '../src/notify/text.js';
import { NOTIFICATION_LENGTH_MAX } from '../src/text/title.js';
import { DB, type Example, fails, REFUSED, Shop } from '../testing/examples/example.js';
import { OF_CALLS } from '../testing/examples/of-calls.js';
import { OF_CONSUMERS, OF_MEMBERS, OF_MUSTER } from '../testing/examples/of-members.js';
import { failDatabase, OF_SERVERS } from '../testing/examples/of-servers.js';
import { OF_WORK } from '../testing/examples/of-work.js';

const FILE = new URL('../MESSAGES.md', import.meta.url);
const INTRODUCTION = `# Example messages

This file has a message for every kind of cause, so that the wording can be reviewed in one place. \`npm run docs:messages\` writes it from the
simulated faults in \`testing/examples\`, and CI fails if it is out of date. Do not edit it. The line with start and key is left out. The [rules for the wording](README.md#wording) apply to all of them.`;

const SECTIONS: Record<string, readonly Example[]> = {
  Servers: OF_SERVERS,
  'Calls between services': OF_CALLS,
  'Requests, messages and jobs': OF_WORK,
  Members: OF_MEMBERS,
  'Consumers and leases': OF_CONSUMERS,
  'Muster itself': OF_MUSTER,
};

function formatMessage(notifications: readonly ProblemNotification[], nowUnixMs: number): string {
  const formatTime = (unixMs: number): string => new Date(unixMs).toISOString();
  const sender = { cluster: 'muster', pageUrl: null, hasReasons: true, omittedCount: 0, nowUnixMs, formatTime };
  return textOf(notifications, sender)
    .replace(/\nStarted at .*/, '')
    .replaceAll(/^(?=.)/gm, '    ');
}

const played = Object.entries(SECTIONS).flatMap(([section, examples]) =>
  examples.map(({ kind, situation, play }) => {
    const world = play();
    return { section, kind, situation, world, problem: world.open[0]! };
  }),
);

function playLifeCycle(): string[] {
  const shop = new Shop();
  failDatabase(shop, fails(DB, REFUSED));
  shop.run(30);
  shop.silence(
    { kind: 'acknowledged', key: 'dependency/db:5432', by: 'on-call', reason: 'restarting it' },
    shop.nowUnixMs,
  );
  shop.run(32);
  shop.recover();
  shop.run(70);
  return shop.messages.slice(1).map(({ notifications, atUnixMs }) => formatMessage(notifications, atUnixMs));
}

test('every kind of cause has an example', () => {
  expect(new Set(played.map(({ kind }) => kind))).toEqual(new Set(Object.keys(CAUSE_TRAITS)));
});

describe.each(played)('$situation', ({ kind, world, problem }) => {
  test(`opens one problem, with a cause of the kind ${kind}`, () => {
    expect(world.leadingKinds).toEqual([kind]);
  });

  test("has a title that fits a phone's notification and names its service once, an impact, and advice", () => {
    const { title, service, impact, advice } = problem;
    expect(title.length).toBeLessThanOrEqual(NOTIFICATION_LENGTH_MAX);
    expect(title.split(/[ :,]+/).filter((word) => word === service).length).toBeLessThanOrEqual(1);
    expect([impact, advice]).toEqual([expect.stringMatching(/\.$/), expect.stringMatching(/[.`]$/)]);
  });
});

test('MESSAGES.md shows what the code says', () => {
  const sections = Array.from(Map.groupBy(played, ({ section }) => section)).flatMap(([section, examples]) => [
    `## ${section}`,
    ...examples.flatMap(({ kind, situation, world, problem }) => [
      `${situation} (\`${kind}\`)`,
      formatMessage([{ change: 'opened', problem, lastSent: null }], world.nowUnixMs),
    ]),
  ]);
  const ending = ['## Later messages', 'Somebody acknowledges the first example, and repairs it.', ...playLifeCycle()];
  const text = `${[INTRODUCTION, ...sections, ...ending].join('\n\n')}\n`;
  if (process.env['UPDATE_GOLDEN'] === '1') writeFileSync(FILE, text);
  expect(readFileSync(FILE, 'utf8')).toBe(text);
});
