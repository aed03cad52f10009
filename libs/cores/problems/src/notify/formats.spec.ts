import { notificationSchema, type Problem } from '@muster/contracts';
import { discordBody, googleChatBody, slackBody, teamsBody } from './chats.js';
import { alertsBody, omittedAlert } from './alertmanager.js';
import { webhookBody } from './webhook.js';
import type { ProblemNotification } from './notification.js';
import { isOmittedDue } from './notifications.js';
import { pagerDutyEvents } from './pagerduty.js';
import { type Sender, textOf } from './text.js';
import { NO_BACKOFF, backoffAfter } from './backoff.js';

const problem: Problem = {
  key: 'group/a&b',
  kind: 'stuck',
  severity: 'critical',
  title: 'Consumer group a&b is stuck',
  reason: 'It failed: <!channel> @here <https://example.com|click> ada@example.com.',
  advice: 'Fix it.',
  group: 'a&b',
  nodeIds: [],
  memberCount: 0,
  openedAtUnixMs: 1000,
};
const sender: Sender = {
  cluster: 'shop',
  pageUrl: 'https://muster.example',
  hasReasons: true,
  omittedCount: 0,
  nowUnixMs: 61_000,
  formatTime: (unixMs) => new Date(unixMs).toISOString(),
};
const lastSent = {
  receiver: 'r',
  key: problem.key,
  openedAtUnixMs: 1000,
  severity: 'warning',
  atUnixMs: 2000,
} as const;
const FOOTER = 'Started at 00:00:01 UTC. Key: group/a&b';
const opened: ProblemNotification = { change: 'opened', problem, lastSent: null };
const closed: ProblemNotification = { change: 'closed', problem: { ...problem, closedAtUnixMs: 41_000 }, lastSent };

test('a message says what to do before its details, and ends with the key and a link', () => {
  expect(notificationSchema.parse(webhookBody([opened, closed], sender)).data.text.split('\n')).toEqual([
    '[shop] 🔴 Critical: Consumer group a&b is stuck',
    'What to do: Fix it.',
    `Details: ${problem.reason}`,
    FOOTER,
    'https://muster.example/ui/problem?key=group%2Fa%26b&opened=1000',
    '',
    '✅ Resolved after 40 s: Consumer group a&b is stuck',
    'Key: group/a&b',
    'https://muster.example/ui/problem?key=group%2Fa%26b&opened=1000',
  ]);
});

test('an alert for Alertmanager gives the impact and what to do before its details', () => {
  const impact = 'No record is processed.';
  const description = [`Impact: ${impact}`, 'What to do: Fix it.', `Details: ${problem.reason}`].join('\n');
  expect(alertsBody([{ ...opened, problem: { ...problem, impact } }], [], sender)).toMatchObject([
    { annotations: { summary: problem.title, description } },
  ]);
});

test('a problem that is over before it is sent gives no advice', () => {
  const text = textOf([{ ...closed, change: 'opened', lastSent: null }], sender);
  expect(text).toMatch(/\(seems resolved already\): .*\nDetails at the time: It failed/);
  expect(text).not.toContain('What to do');
});

test('text for Slack can mention nobody and disguise no link', () => {
  const { text, mrkdwn } = slackBody([opened], sender) as { text: string; mrkdwn: boolean };
  expect(text).toContain('&lt;!channel&gt; @\u200Bhere');
  expect(text).not.toMatch(/[<>]|@\w/);
  expect(mrkdwn).toBe(false);
});

test('without reasons, no format quotes a member', () => {
  const discreet = { ...sender, hasReasons: false };
  const bodies = [
    webhookBody([opened, closed], discreet),
    ...[slackBody, teamsBody, discordBody, googleChatBody].map((format) => format([opened], discreet)),
    alertsBody([opened], [], discreet),
  ];
  expect(JSON.stringify(bodies)).not.toContain('example.com');
});

test('a text spells out eight problems, and counts the rest', () => {
  expect(textOf(Array(200).fill(opened), sender)).toMatch(
    /\n\nAnd 192 more changes\.\nhttps:\/\/muster.example\/ui\/$/,
  );
});

test('a worsened problem ends its earlier alert, and a reopened alert is listed after the end of the old alert', () => {
  const shapeOf = (alerts: object[]): unknown[] =>
    (alerts as { labels: { severity: string }; endsAt: string }[]).map(({ labels, endsAt }) => [
      labels.severity,
      Date.parse(endsAt) > sender.nowUnixMs,
    ]);
  const active: ProblemNotification = { change: 'reminder', problem, lastSent };
  const replaced = [
    ['warning', false],
    ['critical', true],
  ];
  expect(shapeOf(alertsBody([{ ...active, change: 'worsened' }], [active], sender))).toEqual(replaced);
  expect(shapeOf(alertsBody([opened, closed], [], sender))).toEqual(replaced);
  expect(shapeOf(alertsBody([], [active], sender))).toEqual([['warning', true]]);
});

test.each([
  [204, null, 0, 1000, ''],
  [500, null, 0, 1000, 'it answered 500'],
  [503, null, 20, 30_000, 'it answered 503'],
  [429, 90_000, 0, 90_000, 'it answered 429'],
  [429, 1e12, 0, 3_600_000, 'it answered 429'],
  [404, null, 2000, 600_000, 'it answered 404'],
  [302, null, 0, 10_000, 'it answered 302, and redirects are not followed: set the final address'],
  [410, null, 0, Infinity, 'it answered 410, so it gets nothing more until a trial succeeds'],
])(
  'after %i with Retry-After %s and %i earlier failures, the pause is %d ms',
  (status, retryAfterMs, failures, pauseMs, fault) => {
    const backoff = backoffAfter({ ...NO_BACKOFF, failures }, { status, retryAfterMs, word: '' }, 0);
    expect(backoff).toMatchObject({ notBeforeMs: pauseMs, fault });
  },
);

test('every format says why a default receiver gets the problem of a team', () => {
  const unreached = [{ receiver: 'pay/slack', fault: 'it answered 404', subjects: [problem.key] }];
  const standIn = { ...opened, unreached };
  const bodies = [
    textOf([standIn], sender),
    textOf([{ ...standIn, problem: closed.problem }], sender),
    alertsBody([standIn], [], sender),
    pagerDutyEvents(standIn, sender),
  ];
  for (const body of bodies)
    expect(JSON.stringify(body)).toContain('Sent here because pay/slack cannot be reached: it answered 404.');
});

test('a closed alert has ended also for an Alertmanager whose clock is a minute behind', () => {
  const [alert] = alertsBody([closed], [], sender) as [{ startsAt: string; endsAt: string }];
  expect(Date.parse(alert.endsAt)).toBeLessThanOrEqual(sender.nowUnixMs - 60_000);
  expect(Date.parse(alert.startsAt)).toBeLessThanOrEqual(Date.parse(alert.endsAt));
});

const withReason = (reason: string): ProblemNotification[] => [{ ...opened, problem: { ...problem, reason } }];
const LINK = 'https://muster.example/ui/problem?key=group%2Fa%26b&opened=1000';
const HEADING = '[shop] 🔴 Critical: Consumer group a&b is stuck';

test('text for Discord can mention nobody, and has no Markdown but our link', () => {
  expect(discordBody(withReason('- @everyone <@1> [pay](https://a.example) a_b_c `x` \\*'), sender)).toEqual({
    content: [
      HEADING.replace('[shop]', '\\[shop\\]'),
      'What to do: Fix it.',
      'Details: - @everyone \\<@1\\> \\[pay\\](https\\://a.example) a\\_b\\_c \\`x\\` \\\\\\*',
      FOOTER.replace(/:(?=\d)/g, '\\:'),
      `<${LINK}>`,
    ].join('\n'),
    allowed_mentions: { parse: [] },
    flags: 4,
  });
});

test('Teams gets an Adaptive Card whose text is in runs, which have no markup', () => {
  const run = (text: string, weight = 'default'): object => ({
    type: 'RichTextBlock',
    inlines: [{ type: 'TextRun', text, weight }],
  });
  const items = [
    run(HEADING, 'bolder'),
    run('What to do: Fix it.'),
    run('Details: [pay](https://a.example) {\u200B{DATE(x)}}'),
    run(FOOTER),
    { type: 'ActionSet', actions: [{ type: 'Action.OpenUrl', url: LINK }] },
  ];
  expect(teamsBody(withReason('[pay](https://a.example) {{DATE(x)}}'), sender)).toMatchObject({
    type: 'message',
    attachments: [
      { contentType: 'application/vnd.microsoft.card.adaptive', content: { type: 'AdaptiveCard', body: [{ items }] } },
    ],
  });
});

test('Google Chat gets a card with escaped HTML, and no field that it does not know', () => {
  const text = `<b>${HEADING.replaceAll('&', '&amp;')}</b><br>What to do: Fix it.<br>Details: &lt;users/all&gt; &lt;a href="x"&gt;<br>${FOOTER.replace('&', '&amp;')}`;
  const buttons = [{ text: 'Open in Muster', onClick: { openLink: { url: LINK } } }];
  expect(googleChatBody(withReason('<users/all> <a href="x">'), sender)).toEqual({
    fallbackText: HEADING,
    cardsV2: [
      {
        cardId: 'muster',
        card: { sections: [{ widgets: [{ textParagraph: { text } }, { buttonList: { buttons } }] }] },
      },
    ],
  });
});

describe.each([
  ['a webhook', (all: ProblemNotification[], by: Sender) => webhookBody(all, by).data.text, () => true],
  ['Slack', slackBody, () => true],
  ['Discord', discordBody, (body: unknown) => (body as { content: string }).content.length <= 2000],
  ['Teams', teamsBody, (body: unknown) => Buffer.byteLength(JSON.stringify(body)) <= 28_000],
  ['Google Chat', googleChatBody, (body: unknown) => Buffer.byteLength(JSON.stringify(body)) <= 32_000],
])('a message for %s', (_, format, fits) => {
  test.each(['', '<', '*', '障', '💥'])(
    'fits its limit and counts all of 500 problems, with long texts of "%s"',
    (sign) => {
      const text = (length: number): string => sign.repeat(length / (sign.length || 1));
      const long = { key: `group/${text(1000)}`, title: text(300), earlier: text(300), reason: text(700) };
      const all = Array(200).fill({ ...opened, problem: { ...problem, ...long } });
      const body = format(all, { ...sender, omittedCount: 300 });
      const json = JSON.stringify(body);
      const formattedCount = json.split('What to do').length - 1;
      expect([fits(body), formattedCount > 0]).toEqual([true, true]);
      expect(json).toContain(
        `And ${500 - formattedCount} more: ${200 - formattedCount} changes, and 300 open problems beyond`,
      );
    },
  );

  test('a message with only a count of omitted problems is not a test message', () => {
    expect(JSON.stringify(format([], { ...sender, omittedCount: 3 }))).toContain('Critical: 3 open problems beyond');
    expect(JSON.stringify(format([], sender))).toContain('This is a test message');
  });
});

test('problems beyond the limit are a number for a webhook, and one alert that ends with them', () => {
  const crowded = { ...sender, omittedCount: 300 };
  expect(webhookBody([], crowded)).toMatchObject({ type: 'problems.changed', data: { omittedCount: 300 } });
  expect(omittedAlert(crowded)).toMatchObject({
    annotations: { summary: '300 open problems beyond the 200 that Muster lists' },
    endsAt: '1970-01-01T00:16:01.000Z',
  });
  expect(omittedAlert(sender)).toMatchObject({ endsAt: '1970-01-01T00:00:01.000Z' });
});

test.each([
  [300, 100, 60_000, true],
  [300, 100, 59_000, false],
  [300, 300, 1e9, false],
])('a count of %i after one of %i, %d ms ago, is due: %s', (count, before, agoMs, isDue) => {
  expect(isOmittedDue(count, { count: before, agoMs })).toBe(isDue);
});

test('a closing after an unconfirmed attempt ends the alerts of both severities', () => {
  const alerts = alertsBody([{ ...closed, unconfirmed: lastSent }], [], sender) as { labels: { severity: string } }[];
  expect(alerts.map(({ labels }) => labels.severity)).toEqual(['warning', 'critical']);
});
