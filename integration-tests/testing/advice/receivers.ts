/** Sends advice through the format of every receiver, and takes its commands out again as a reader would copy them. */
import type { Problem } from '@muster/contracts';
import { listCommands } from '@muster/explain';
import {
  alertsBody,
  discordBody,
  emailOf,
  googleChatBody,
  pagerDutyEvents,
  type ProblemNotification,
  type Sender,
  slackBody,
  teamsBody,
  webhookBody,
} from '@muster/problems';

type Fields = Readonly<Record<string, unknown>>;

const SENDER: Sender = {
  cluster: 'shop',
  pageUrl: 'https://muster.example',
  hasReasons: true,
  omittedCount: 0,
  nowUnixMs: 61_000,
  formatTime: (unixMs) => new Date(unixMs).toISOString(),
};
const PROBLEM: Omit<Problem, 'advice'> = {
  key: 'dependency/db:1',
  kind: 'failing',
  severity: 'critical',
  title: 'A server is failing',
  reason: 'The error: ``` `echo` <pre> @here.',
  nodeIds: [],
  memberCount: 0,
  openedAtUnixMs: 1000,
};

const unescapeHtml = (text: string): string =>
  text.replaceAll('&lt;', '<').replaceAll('&gt;', '>').replaceAll('&amp;', '&');

const listMatches = (text: string, pattern: RegExp): string[] =>
  Array.from(text.matchAll(pattern), ([, inner = '']) => inner);

/** Lists a body and all objects inside it. */
const listObjects = (value: unknown): Fields[] =>
  typeof value === 'object' && value !== null ? [value as Fields, ...Object.values(value).flatMap(listObjects)] : [];

const listTexts = (value: unknown, field: RegExp): string[] =>
  listObjects(value).flatMap((object) =>
    Object.entries(object).flatMap(([name, text]) => (field.test(name) && typeof text === 'string' ? text : [])),
  );

const splitLines = (texts: readonly string[]): string[] => texts.flatMap((text) => text.split('\n'));

/** Returns what each receiver shows as a code block or as a field for commands. */
function readCodeBlocks(notification: ProblemNotification): Record<string, string[]> {
  const format = <Body>(render: (notifications: ProblemNotification[], sender: Sender) => Body): Body =>
    render([notification], SENDER);
  const ofSlack = listObjects(format(slackBody)).filter(({ type }) => type === 'rich_text_preformatted');
  const ofTeams = listObjects(format(teamsBody)).filter(({ fontType }) => fontType === 'monospace');
  return {
    Slack: listTexts(ofSlack, /^text$/),
    Teams: listTexts(ofTeams, /^text$/),
    Discord: listMatches(listTexts(format(discordBody), /^content$/).join(''), /(?<!\\)```\n(.*?)\n```/gs),
    'Google Chat': listMatches(listTexts(format(googleChatBody), /^text$/).join(''), /<pre>(.*?)<\/pre>/g).map(
      unescapeHtml,
    ),
    PagerDuty: listTexts(pagerDutyEvents(notification, SENDER), /^command_\d$/),
    Alertmanager: listTexts(alertsBody([notification], [], SENDER), /^command_\d$/),
  };
}

/** Returns the lines that each receiver of plain text shows. */
const readLines = (notification: ProblemNotification): Record<string, string[]> => ({
  'the plain text for Slack': splitLines([unescapeHtml((slackBody([notification], SENDER) as { text: string }).text)]),
  'the description for Alertmanager': splitLines(listTexts(alertsBody([notification], [], SENDER), /^description$/)),
  'e-mail': splitLines([emailOf([notification], SENDER).text]),
  webhook: splitLines([webhookBody([notification], SENDER).data.text]),
});

/** Returns the commands of the advice. Fails unless every receiver shows exactly these, each by itself. */
export function copyFromReceivers(advice: string): string[] {
  const notification: ProblemNotification = { change: 'opened', problem: { ...PROBLEM, advice }, lastSent: null };
  const commands = listCommands(advice);
  for (const [receiver, blocks] of Object.entries(readCodeBlocks(notification)))
    expect({ receiver, blocks }).toEqual({ receiver, blocks: commands });
  for (const [receiver, lines] of Object.entries(readLines(notification)))
    expect({ receiver, lines }).toEqual({ receiver, lines: expect.arrayContaining(commands) });
  return commands;
}
