/**
 * Puts those lines together that are one record: a stack trace and the line it explains, JSON that is indented. Pure.
 *
 * Knows what runtimes print, and does not go by indentation as such: prose that is indented stays a record of its own.
 * The last record is held until the next line shows that it is whole.
 */
import { beginsWithTime, isThrown, levelOfHead } from '../reader/text.js';

/**
 * What is one record: each line; a line with the stack trace that follows it, and indented JSON; or all that stands
 * between two lines which begin with a time.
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

/** What may come next. `text` follows any line that begins nothing longer; `json` goes on to a line with the brace. */
type State = 'text' | 'json' | 'python' | 'python-thrown' | 'go' | 'indented' | 'java-level';

const FRAME =
  /^(?:\s+(?:at |\.{3} \d+ |from \S+:\d|\d+: |Caused by: |Suppressed: |--- End )|Caused by: |Suppressed: |\.{3} \d+ more|#\d+ |Stack trace:| ---> |--- End of )/;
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
  /** The name of an error after a line that may belong to it: the next line tells. */
  private doubtful: Line | null = null;

  constructor(private readonly mode: RecordMode) {}

  /** Returns the records that this line shows to be whole. */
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
    else if (this.first !== null && isThrown(line.text) && this.isTrouble()) this.doubtful = line;
    else whole.push(...this.begin(line));
    return whole;
  }

  /** What is held, for a file that has been quiet for a while. */
  flush(): Line[] {
    const held = [this.take(), this.doubtful].filter((line) => line !== null);
    this.doubtful = null;
    return held;
  }

  isHolding(): boolean {
    return this.first !== null;
  }

  private begin(line: Line): Line[] {
    const before = this.take();
    const whole = before === null ? [] : [before];
    // Nothing continues an object that is closed.
    if (line.text.startsWith('{') && line.text.endsWith('}')) return [...whole, line];
    this.first = line;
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
        return !this.texts.at(-1)!.startsWith('}') && (isIndented || text.startsWith('}')) ? 'json' : null;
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
      case 'text':
        break;
    }
    if (text.startsWith(PYTHON)) return this.isTrouble() ? 'python' : null;
    if (!FRAME.test(text)) return null;
    // Node shows the properties of an error behind its last frame.
    return text.endsWith(' {') ? 'json' : 'text';
  }

  /** Whether the record tells of trouble, so that the name of an error below it belongs to it. */
  private isTrouble(): boolean {
    const [first = '', second = ''] = this.texts;
    const level = isThrown(first) ? undefined : levelOfHead(`${first}\n${second}`);
    return level === 'warn' || level === 'error' || level === 'fatal';
  }
}

function stateAfter(text: string): State {
  if (text === '{') return 'json';
  if (text.endsWith(PYTHON)) return 'python';
  if (GO.test(text)) return 'go';
  if (DOTNET.test(text)) return 'indented';
  return JAVA.test(text) ? 'java-level' : 'text';
}
