/**
 * Tells which entries of a container's log file are parts of one line that was too long for its runtime. Pure.
 *
 * Docker cuts after 16 KiB; only the last part ends in a line feed. containerd and CRI-O mark parts with `P`, and the
 * last one with `F`.
 */
export interface Part {
  /** Parts of other streams may stand between. */
  readonly stream: string;
  readonly isLast: boolean;
  /** The text that this part contributes to the line. */
  readonly body: string;
  /** Rebuilds this entry with the text of the later parts appended. */
  readonly withMore: (more: string) => string;
}

const DOCKER = /^(\{"log":")(.*)(","stream":"(stdout|stderr)".*)$/s;
const DOCKER_PART_BYTES = 16_384;
/** When Docker splits a character, the fragments become three-byte replacement characters. */
const HALVES_BYTES_MAX = 12;
const LINE_FEED = String.raw`\n`;
const CRI = /^(\d{4}-\d\d-\d\dT\S{8,30} (stdout|stderr) )([FP]) (.*)$/s;

/** Null if the text is not a container log entry. */
export function partOf(text: string): Part | null {
  if (text.startsWith('{"log":"')) {
    const [, head = '', body = '', tail = '', stream] = DOCKER.exec(text) ?? [];
    if (stream === undefined) return null;
    return { stream, isLast: !isCutByDocker(body), body, withMore: (more) => head + body + more + tail };
  }
  const [, head = '', stream, mark, body = ''] = CRI.exec(text) ?? [];
  if (stream === undefined) return null;
  return { stream, isLast: mark === 'F', body, withMore: (more) => `${head}F ${body}${more}` };
}

/** Other programs write the same form without a line feed: their entries are whole. */
function isCutByDocker(body: string): boolean {
  if (body.length * 3 < DOCKER_PART_BYTES || endsInLineFeed(body)) return false;
  try {
    const bytes = Buffer.byteLength(JSON.parse(`"${body}"`) as string);
    return bytes >= DOCKER_PART_BYTES && bytes <= DOCKER_PART_BYTES + HALVES_BYTES_MAX;
  } catch {
    return false;
  }
}

/** An `n` after an escaped backslash, as in `C:\\n`, is not a line feed. */
function endsInLineFeed(body: string): boolean {
  if (!body.endsWith(LINE_FEED)) return false;
  let at = body.length - LINE_FEED.length;
  while (body[at - 1] === '\\') at--;
  return (body.length - at) % 2 === 0;
}
