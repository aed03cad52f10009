/** Tests how chats get commands. That these run as copied is tested in `integration-tests/src/advice.io.spec.ts`. */
import type { Problem } from '@muster/contracts';
import { discordBody, slackBody } from './chats.js';
import type { ProblemNotification } from './notification.js';
import type { Sender } from './text.js';

const COMMAND = `SELECT ${'a_b, '.repeat(50)}1;`;
const sender: Sender = {
  cluster: 'muster',
  pageUrl: 'https://muster.example',
  hasReasons: true,
  omittedCount: 0,
  nowUnixMs: 61_000,
  formatTime: (unixMs) => new Date(unixMs).toISOString(),
};

const open = (fields: Partial<Problem>): ProblemNotification => ({
  change: 'opened',
  lastSent: null,
  problem: {
    key: 'dependency/db:1',
    kind: 'failing',
    severity: 'critical',
    title: 'db is failing',
    reason: '',
    advice: `Check: \`${COMMAND}\` Then wait.`,
    nodeIds: [],
    memberCount: 0,
    openedAtUnixMs: 1000,
    ...fields,
  },
});

test("in Slack's blocks, a member's text is plain text and the only link is ours", () => {
  const reason = '<!channel> @here [pay](https://a.example)';
  const { text, blocks } = slackBody([open({ reason })], sender) as { text: string; blocks: object[] };
  const json = JSON.stringify(blocks);
  expect(json).toContain(`{"type":"rich_text_preformatted","elements":[{"type":"text","text":"${COMMAND}"}]}`);
  expect(json).toContain(`{"type":"text","text":"Details: ${reason}"}`);
  expect(json.match(/"url":".*?"/g)).toEqual([
    '"url":"https://muster.example/ui/problem?key=dependency%2Fdb%3A1&opened=1000"',
  ]);
  expect(text).toContain('&lt;!channel&gt; @\u200Bhere [pay]\u200B(https://a.example)');
});

test('Slack gets no blocks for a message without a command, nor for a long one, whose text has the command', () => {
  expect(slackBody([open({ advice: 'Wait.' })], sender)).not.toHaveProperty('blocks');
  const long = slackBody(Array(8).fill(open({ reason: 'a'.repeat(700) })), sender);
  expect(long).toEqual({ text: expect.stringContaining(`\n${COMMAND}\n`), mrkdwn: false, unfurl_links: false });
});

test('a message that is too long for Discord loses prose, and keeps its command whole', () => {
  const stars = (count: number): string => '*'.repeat(count);
  const long = open({ title: stars(300), impact: stars(300), reason: stars(700), earlier: stars(300) });
  const { content } = discordBody([long], sender) as { content: string };
  expect(content.length).toBeLessThanOrEqual(2000);
  expect(content).toContain(`\n\`\`\`\n${COMMAND}\n\`\`\`\n`);
  expect(content).toContain('<https://muster.example/');
});
