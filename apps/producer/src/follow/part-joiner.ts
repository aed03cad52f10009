/**
 * Reassembles lines that a container runtime split into parts. Pure.
 *
 * Lines are returned in the order in which they begin. Lines of the other stream wait behind an incomplete line,
 * because a saved offset acknowledges everything before it.
 */
import { type Part, partOf } from '../reader/container-parts.js';
import type { TextLine } from './line-joiner.js';

/** Text beyond this length is dropped, since no record could hold it. */
const LINE_CHARS_MAX = 262_144;
/** Maximum number of lines that wait behind an incomplete one. */
const WAITING_MAX = 1000;

interface PendingLine<Line> {
  readonly first: Line;
  readonly part: Part | null;
  more: string[];
  chars: number;
  isCut: boolean;
}

export class PartJoiner<Line extends TextLine> {
  private waiting: PendingLine<Line>[] = [];
  /** Lines whose last part has not come, by stream. */
  private readonly open = new Map<string, PendingLine<Line>>();
  private last: Line | null = null;

  /** Returns the lines that are complete now. */
  push(line: Line): Line[] {
    const part = partOf(line.text);
    const begun = part === null ? undefined : this.open.get(part.stream);
    if (this.waiting.length === 0 && (part === null || part.isLast)) return [line];
    this.last = line;
    if (part !== null && begun !== undefined) this.append(begun, part, line.isCut);
    else {
      const one = { first: line, part, more: [], chars: line.text.length, isCut: line.isCut };
      this.waiting.push(one);
      if (part !== null && !part.isLast) this.open.set(part.stream, one);
    }
    if (part?.isLast === true) this.open.delete(part.stream);
    return this.open.size === 0 || this.waiting.length > WAITING_MAX ? this.flush() : [];
  }

  isHolding(): boolean {
    return this.waiting.length > 0;
  }

  /** Returns all waiting lines, complete or not. Each ends where the next starts, so resuming skips none. */
  flush(): Line[] {
    const { waiting, last } = this;
    this.waiting = [];
    this.open.clear();
    if (last === null) return [];
    return waiting.map(({ first, part, more, isCut }, at) => {
      const next = waiting[at + 1]?.first;
      return {
        ...(next ?? last),
        start: first.start,
        end: next?.start ?? last.end,
        text: part === null || more.length === 0 ? first.text : part.withMore(more.join('')),
        isCut,
      };
    });
  }

  private append(begun: PendingLine<Line>, { body }: Part, isCut: boolean): void {
    const isTooLong = begun.chars + body.length > LINE_CHARS_MAX;
    begun.isCut ||= isCut || isTooLong;
    if (isTooLong) return;
    begun.more.push(body);
    begun.chars += body.length;
  }
}
