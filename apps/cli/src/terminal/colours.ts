/**
 * Colours that can be told from escape sequences in outside text. Ours carry a random seal from the moment they are
 * applied until the line is written.
 */
import pc from 'picocolors';
import { printableBut } from './printable.js';

export type Colours = ReturnType<typeof pc.createColors>;

export interface Palette {
  readonly colours: Colours;
  /** Removes the seals, and escapes all other control characters but those in `kept`. */
  clean(line: string, kept: string): string;
}

const ESCAPE = '\u001B';

export function createPalette(isColoured: boolean): Palette {
  const plain = pc.createColors(isColoured);
  if (!isColoured) return { colours: plain, clean: printableBut };
  // As further parameters of the sequence, so that layouts still take it for a colour.
  const seal = `;${crypto.getRandomValues(new Uint8Array(6)).join(';')}m`;
  const sealed = new RegExp(`(${ESCAPE}\\[\\d+)${seal}`);
  const sealing = (paint: Colours['red']): Colours['red'] => {
    const [open = '', close = ''] = paint(' ').replaceAll('m', seal).split(' ');
    return (text) => open + String(text).replaceAll(close, close + open) + close;
  };
  const entries = Object.entries(plain).map(([name, paint]) => [
    name,
    typeof paint === 'function' ? sealing(paint) : paint,
  ]);
  return {
    colours: Object.fromEntries(entries) as Colours,
    clean: (line, kept) =>
      line
        .split(sealed)
        .map((part, at) => (at % 2 === 1 ? `${part}m` : printableBut(part, kept)))
        .join(''),
  };
}
