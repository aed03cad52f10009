/**
 * Formats notifications for Slack, Discord, Teams and Google Chat. A message may quote text from members, so every
 * format escapes that text to prevent it from mentioning people or disguising a link.
 */
import type { ProblemNotification } from './notification.js';
import {
  buildParagraphs,
  FORMATTED_MAX,
  joinParagraphs,
  type Paragraph,
  type Sender,
  textOf,
  truncate,
} from './text.js';

export type ChatFormat = (notifications: readonly ProblemNotification[], sender: Sender) => object;

const DISCORD_LENGTH_MAX = 2000;
const DISCORD_SUPPRESS_EMBEDS = 1 << 2;
const DISCORD_MARKDOWN = /[\\*_~`|<>[\]#]|:(?=\S)|^-|(?<=^\d+)\./g;
/**
 * The size limit for a message to Teams. It is below the 28 KB that Teams accepts, because Teams adds its own envelope.
 */
const TEAMS_BYTES_MAX = 24_000;
const GOOGLE_CHAT_BYTES_MAX = 32_000;
/**
 * Lines are cut to this length if even a single problem does not fit into a message. Five such lines fit into a Discord
 * message, even if every character has to be escaped.
 */
const SHORT_LINE_LENGTH_MAX = 160;
const LINK_LABEL = 'Open in Muster';

const escapeHtml = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

/**
 * Formats a message for Slack. Angle brackets are escaped, because Slack reads mentions and links between
 * them even with formatting off. A zero-width space is put after each `@`, because Slack-compatible servers
 * act on a bare `@channel`.
 */
export const slackBody: ChatFormat = (notifications, sender) => ({
  text: escapeHtml(textOf(notifications, sender)).replaceAll('@', '@\u200B'),
  mrkdwn: false,
  unfurl_links: false,
});

export const discordBody: ChatFormat = fitToLimit(renderDiscord, ({ content }) => content.length <= DISCORD_LENGTH_MAX);
export const teamsBody: ChatFormat = fitToLimit(renderTeams, (body) => countJsonBytes(body) <= TEAMS_BYTES_MAX);
export const googleChatBody: ChatFormat = fitToLimit(
  renderGoogleChat,
  (body) => countJsonBytes(body) <= GOOGLE_CHAT_BYTES_MAX,
);

/**
 * Renders a message for Discord. Markdown characters are escaped with backslashes,
 * because Discord always reads Markdown.
 */
function renderDiscord(paragraphs: readonly Paragraph[]) {
  const escaped = paragraphs.map(({ lines, link }) => ({
    lines: lines.map((line) => line.replace(DISCORD_MARKDOWN, '\\$&')),
    link: link === null ? null : `<${link.replace(/[<>\s]/g, encodeURIComponent)}>`,
  }));
  return { content: joinParagraphs(escaped), allowed_mentions: { parse: [] }, flags: DISCORD_SUPPRESS_EMBEDS };
}

function renderTeams(paragraphs: readonly Paragraph[]): object {
  const body = paragraphs.map(({ lines, link }, index) => {
    const button = { type: 'ActionSet', actions: [{ type: 'Action.OpenUrl', title: LINK_LABEL, url: link }] };
    const items = [...lines.map(renderTeamsLine), ...(link === null ? [] : [button])];
    return { type: 'Container', separator: index > 0, items };
  });
  const content = { type: 'AdaptiveCard', version: '1.4', msteams: { width: 'Full' }, body };
  return {
    type: 'message',
    attachments: [{ contentType: 'application/vnd.microsoft.card.adaptive', contentUrl: null, content }],
  };
}

/**
 * Renders one line for Teams as a `TextRun`, because Teams reads no Markdown in that element. Teams still evaluates
 * `{{DATE(…)}}` there, so a zero-width space is put between double braces.
 */
function renderTeamsLine(line: string, index: number): object {
  const text = line.replace(/\{(?=\{)/g, '{\u200B');
  return { type: 'RichTextBlock', inlines: [{ type: 'TextRun', text, weight: index === 0 ? 'bolder' : 'default' }] };
}

/**
 * Renders a message for Google Chat as a card, because the HTML of a card can be escaped and the markup of a plain
 * message cannot. The field `fallbackText` is what a phone shows in its notification.
 */
function renderGoogleChat(paragraphs: readonly Paragraph[]): object {
  const sections = paragraphs.map(({ lines, link }) => {
    const text = lines
      .map((line, index) => (index === 0 ? `<b>${escapeHtml(line)}</b>` : escapeHtml(line)))
      .join('<br>');
    const buttonList = { buttons: [{ text: LINK_LABEL, onClick: { openLink: { url: link } } }] };
    return { widgets: [{ textParagraph: { text } }, ...(link === null ? [] : [{ buttonList }])] };
  });
  return {
    fallbackText: paragraphs[0]?.lines[0]?.replaceAll('<', '<\u200B'),
    cardsV2: [{ cardId: 'muster', card: { sections } }],
  };
}

/**
 * Builds a chat format that describes only as many problems as fit into the receiver's size limit. A message above the
 * limit would never arrive, because the receiver would refuse it at every attempt.
 */
function fitToLimit<Body extends object>(
  render: (paragraphs: readonly Paragraph[]) => Body,
  fits: (body: Body) => boolean,
): ChatFormat {
  return (notifications, sender) => {
    for (let count = FORMATTED_MAX; count > 0; count--) {
      const body = render(buildParagraphs(notifications, sender, count));
      if (fits(body)) return body;
    }
    const shortened = buildParagraphs(notifications, sender, 1).map(({ lines, link }) => ({
      lines: lines.map((line) => truncate(line, SHORT_LINE_LENGTH_MAX)),
      link,
    }));
    const body = render(shortened);
    return fits(body) ? body : render(shortened.map(({ lines }) => ({ lines, link: null })));
  };
}

/** Counts the bytes that the body takes when it is encoded as JSON in UTF-8. */
const countJsonBytes = (body: object): number => encodeURIComponent(JSON.stringify(body)).replace(/%../g, '.').length;
