/** Parses the server-sent events that Muster sends. Reads only their `data` fields. */

/** A snapshot of ten thousand members fits. Characters. */
const EVENT_LENGTH_MAX = 32 * 1024 * 1024;

export class EventReader {
  /** What came after the last line break, in pieces. */
  private rest: string[] = [];
  private restLength = 0;
  private data: string[] = [];

  constructor(private readonly onData: (data: string) => void) {}

  /** Throws if an event exceeds the length limit. */
  push(text: string): void {
    const end = text.lastIndexOf('\n');
    this.restLength += text.length;
    if (this.restLength > EVENT_LENGTH_MAX) throw new Error('it sends an event without an end');
    if (end === -1) return void this.rest.push(text);
    const whole = this.rest.join('') + text.slice(0, end);
    this.rest = [text.slice(end + 1)];
    for (const line of whole.split('\n')) this.line(line.endsWith('\r') ? line.slice(0, -1) : line);
    if (this.data.length === 0) this.restLength = text.length - end - 1;
  }

  private line(line: string): void {
    if (line.startsWith('data:')) this.data.push(line.slice(line.startsWith('data: ') ? 6 : 5));
    else if (line === '' && this.data.length > 0) {
      const data = this.data.join('\n');
      this.data = [];
      this.onData(data);
    }
  }
}
