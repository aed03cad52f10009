/**
 * Joins lines that form one record: a message with its stack trace, or indented JSON. Pure.
 *
 * It recognises the formats of common runtimes. Indentation alone does not join lines, so indented prose stays
 * separate. The last record is buffered until the next line shows that it is complete.
 */
import { beginsWithTime, isThrown, levelOfHead } from '../reader/text.js';

/**
 * How lines are grouped into records. `lines`: not at all. `traces`: stack traces and indented JSON are joined.
 * `timed`: so are all lines from one leading timestamp to the next.
 */
export const RECORD_MODES = ['lines', 'traces', 'timed'] as const;
export type RecordMode = (typeof RECORD_MODES)[number];

export interface TextLine {
  readonly text: string;
  /** Offset of the first byte in the file. */
  readonly start: number;
  /** Offset after the line: where reading goes on when it is done. */
  readonly end: number;
  /** True when the end of the line was cut off. */
  readonly isCut: boolean;
}

/** A record that would grow beyond this ends, and the next line begins another one. */
const RECORD_CHARS_MAX = 32_768;

/** The expected continuation. `text` follows an ordinary line; `list` a lone `[`; `json` lasts until the closing brace. */
type State = 'text' | 'list' | 'json' | 'python' | 'python-thrown' | 'go' | 'indented' | 'java-level';

const FRAME =
  /^(?:\s+(?:at |\.{3} \d+ |from \S+:\d|\d+: |Caused by: |Suppressed: |--- End )|Caused by: |Suppressed: |\.{3} \d+ more|#\d+ |Stack trace:| ---> |--- End of )/;
const OPENS_OBJECT = /^\s*\{\s*(?:"|$)/;
const PYTHON = 'Traceback (most recent call last):';
const PYTHON_NEXT = /^(?:$|During handling of the above|The above exception was|Traceback \(most)/;
const GO = /^(?:panic: |fatal error: |goroutine \d+ \[)/;
const GO_NEXT = /^(?:$|\t|\[signal |goroutine \d+ \[|created by |exit status |[\w./*()-]+\(.*\)$)/;
/** .NET's console writes the category, and the message below it. */
const DOTNET = /^(?:trce|dbug|info|warn|fail|crit): \S+\[\d+\]$/;
/** java.util.logging writes date and method, and level and message below them. */
const JAVA = /^[A-Z][a-z]{2} \d{1,2}, \d{4},? \d{1,2}:\d\d:\d\d\s[AP]M \S+ \S+$/;
const JAVA_LEVEL = /^(?:SEVERE|WARNING|INFO|CONFIG|FINE|FINER|FINEST): /;

export class LineJoiner<Line extends TextLine = TextLine> {
  private first: Line | null = null;
  private last: Line | null = null;
  private texts: string[] = [];
  private chars = 0;
  private state: State = 'text';
  /** The indentation of the brace that ends the state `json`. */
  private jsonIndent = 0;
  /** Between the brackets of a list of JSON records. The brackets are no records, and become blank lines. */
  private isInList = false;
  /** A line that names an error. It joins the current record only if a stack frame follows. */
  private doubtful: Line | null = null;

  constructor(private readonly mode: RecordMode) {}

  /** Returns the records that are now known to be complete. */
  push(line: Line): Line[] {
    if (this.mode === 'lines') return [line];
    const whole: Line[] = [];
    if (this.doubtful !== null) {
      const thrown = this.doubtful;
      this.doubtful = null;
      if (FRAME.test(line.text)) this.append(thrown, 'text');
      else whole.push(...this.begin(thrown));
    }
    const next = this.first === null || this.chars + line.text.length > RECORD_CHARS_MAX ? null : this.next(line.text);
    if (next !== null) this.append(line, next);
    else if (this.first !== null && isThrown(line.text) && this.reportsFailure()) this.doubtful = line;
    else whole.push(...this.begin(line));
    return whole;
  }

  /** Returns the buffered records. Used when the file has been quiet for a while. */
  flush(): Line[] {
    const held = [this.take(), this.doubtful].filter((line) => line !== null);
    this.doubtful = null;
    return held;
  }

  isHolding(): boolean {
    return this.first !== null;
  }

  private begin(line: Line): Line[] {
    const opensList = this.first !== null && this.state === 'list' && OPENS_OBJECT.test(line.text);
    const before = this.take();
    const whole = before === null ? [] : [opensList ? { ...before, text: '' } : before];
    this.isInList ||= opensList;
    if (this.isInList && line.text.trim() === ']') {
      this.isInList = false;
      return [...whole, { ...line, text: '' }];
    }
    // A one-line JSON object has no continuation.
    if (line.text.startsWith('{') && line.text.endsWith('}')) return [...whole, line];
    this.first = line;
    this.jsonIndent = line.text.trim() === '{' ? indentOf(line.text) : 0;
    this.append(line, stateAfter(line.text));
    return whole;
  }

  private append(line: Line, state: State): void {
    this.last = line;
    this.texts.push(line.text);
    this.chars += line.text.length + 1;
    this.state = state;
  }

  private take(): Line | null {
    const { first, last, texts } = this;
    this.first = null;
    this.texts = [];
    this.chars = 0;
    if (first === null || last === null || first === last) return first;
    return { ...last, text: texts.join('\n'), start: first.start, isCut: first.isCut || last.isCut };
  }

  /** The state after this line if it continues the record, else null. */
  private next(text: string): State | null {
    if (this.mode === 'timed' && beginsWithTime(this.texts[0]!) && !beginsWithTime(text)) return this.state;
    const isIndented = text.startsWith(' ') || text.startsWith('\t');
    switch (this.state) {
      case 'json':
        return this.continuesJson(text) ? 'json' : null;
      case 'python':
        return isIndented || text === '' ? 'python' : 'python-thrown';
      case 'python-thrown':
        if (PYTHON_NEXT.test(text)) return text.startsWith('Traceback') ? 'python' : 'python-thrown';
        break;
      case 'go':
        return GO_NEXT.test(text) ? 'go' : null;
      case 'indented':
        if (isIndented) return 'indented';
        break;
      case 'java-level':
        if (JAVA_LEVEL.test(text)) return 'text';
        break;
      case 'list':
      case 'text':
        break;
    }
    if (text.startsWith(PYTHON)) return this.reportsFailure() ? 'python' : null;
    if (!FRAME.test(text)) return null;
    // Node shows the properties of an error behind its last frame.
    return text.endsWith(' {') ? 'json' : 'text';
  }

  private continuesJson(text: string): boolean {
    const closes = (line: string): boolean => line[this.jsonIndent] === '}' && indentOf(line) === this.jsonIndent;
    return !closes(this.texts.at(-1)!) && (indentOf(text) > this.jsonIndent || closes(text));
  }

  /** Whether the record has level warn or higher, so that an error name below it may belong to it. */
  private reportsFailure(): boolean {
    const [first = '', second = ''] = this.texts;
    const level = isThrown(first) ? undefined : levelOfHead(`${first}\n${second}`);
    return level === 'warn' || level === 'error' || level === 'fatal';
  }
}

const indentOf = (text: string): number => text.search(/[^ \t]|$/);

function stateAfter(text: string): State {
  if (text.trim() === '{') return 'json';
  if (text.trim() === '[') return 'list';
  if (text.endsWith(PYTHON)) return 'python';
  if (GO.test(text)) return 'go';
  if (DOTNET.test(text)) return 'indented';
  return JAVA.test(text) ? 'java-level' : 'text';
}
