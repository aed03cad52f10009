/** Notifications for chat services. In each format, text of members can neither mention anybody nor disguise a link. */
import type { ProblemNotification } from './notification.js';
import { joined, type Paragraph, paragraphsOf, type Sender, FORMATTED_MAX, textOf, truncated } from './text.js';

export type ChatFormat = (notifications: readonly ProblemNotification[], sender: Sender) => object;

const DISCORD_LENGTH_MAX = 2000;
const DISCORD_SUPPRESS_EMBEDS = 1 << 2;
/** Teams takes 28 KB, of which its own envelope needs a part. */
const TEAMS_BYTES_MAX = 24_000;
const GOOGLE_CHAT_BYTES_MAX = 32_000;
/** Five such lines and the count of the rest fit Discord's limit, even if every character is escaped. */
const SHORT_LINE_LENGTH_MAX = 160;
const LINK_LABEL = 'Open in Muster';

const escapedHtml = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

/**
 * Slack reads mentions and links between `<` and `>`, also with formatting off. Servers that imitate Slack read a bare
 * `@channel` too, which a space of no width prevents.
 */
export const slackBody: ChatFormat = (notifications, sender) => ({
  text: escapedHtml(textOf(notifications, sender)).replaceAll('@', '@\u200B'),
  mrkdwn: false,
  unfurl_links: false,
});

/** Discord always reads Markdown, and counts the backslashes that turn it off. */
export const discordBody: ChatFormat = fitting(
  (paragraphs) => ({
    content: joined(
      paragraphs.map(({ lines, link }) => ({
        lines: lines.map((line) => line.replace(/[\\*_~`|<>[\]#]|:(?=\S)|^-|(?<=^\d+)\./g, '\\$&')),
        link: link === null ? null : `<${link.replace(/[<>\s]/g, encodeURIComponent)}>`,
      })),
    ),
    allowed_mentions: { parse: [] },
    flags: DISCORD_SUPPRESS_EMBEDS,
  }),
  ({ content }) => content.length <= DISCORD_LENGTH_MAX,
);

/** An Adaptive Card. Unlike a `TextBlock`, a `TextRun` reads no Markdown; it does read `{{DATE(…)}}`. */
export const teamsBody: ChatFormat = fitting(
  (paragraphs) => {
    const body = paragraphs.map(({ lines, link }, at) => ({
      type: 'Container',
      separator: at > 0,
      items: [
        ...lines.map((line, row) => ({
          type: 'RichTextBlock',
          inlines: [
            { type: 'TextRun', text: line.replace(/\{(?=\{)/g, '{\u200B'), weight: row === 0 ? 'bolder' : 'default' },
          ],
        })),
        ...(link === null
          ? []
          : [{ type: 'ActionSet', actions: [{ type: 'Action.OpenUrl', title: LINK_LABEL, url: link }] }]),
      ],
    }));
    const content = { type: 'AdaptiveCard', version: '1.4', msteams: { width: 'Full' }, body };
    return {
      type: 'message',
      attachments: [{ contentType: 'application/vnd.microsoft.card.adaptive', contentUrl: null, content }],
    };
  },
  (body) => bytesOf(body) <= TEAMS_BYTES_MAX,
);

/** A card, whose text is HTML: the markup of a text message has no escapes. Phones show `fallbackText`. */
export const googleChatBody: ChatFormat = fitting(
  (paragraphs) => {
    const sections = paragraphs.map(({ lines, link }) => {
      const text = lines.map((line, row) => (row === 0 ? `<b>${escapedHtml(line)}</b>` : escapedHtml(line)));
      const buttons = [{ text: LINK_LABEL, onClick: { openLink: { url: link } } }];
      return {
        widgets: [
          { textParagraph: { text: text.join('<br>') } },
          ...(link === null ? [] : [{ buttonList: { buttons } }]),
        ],
      };
    });
    return {
      fallbackText: paragraphs[0]?.lines[0]?.replaceAll('<', '<\u200B'),
      cardsV2: [{ cardId: 'muster', card: { sections } }],
    };
  },
  (body) => bytesOf(body) <= GOOGLE_CHAT_BYTES_MAX,
);

/** Lists as many problems as fit. A receiver would refuse a message above its limit at every attempt. */
function fitting<Body extends object>(
  render: (paragraphs: readonly Paragraph[]) => Body,
  fits: (body: Body) => boolean,
): ChatFormat {
  return (notifications, sender) => {
    for (let count = FORMATTED_MAX; count > 0; count--) {
      const body = render(paragraphsOf(notifications, sender, count));
      if (fits(body)) return body;
    }
    const short = paragraphsOf(notifications, sender, 1).map(({ lines, link }) => ({ lines: lines.map(cut), link }));
    const body = render(short);
    return fits(body) ? body : render(short.map(({ lines }) => ({ lines, link: null })));
  };
}

const cut = (line: string): string => truncated(line, SHORT_LINE_LENGTH_MAX);

/** As JSON in UTF-8. */
const bytesOf = (body: object): number => encodeURIComponent(JSON.stringify(body)).replace(/%../g, '.').length;
