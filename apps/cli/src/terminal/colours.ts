/**
 * Distinguishes our colour codes from escape sequences in untrusted text. Ours carry a random marker, the seal, from
 * the moment they are applied until the line is written.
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
  // The seal is written as extra parameters of the sequence, so that layout code still sees a colour code.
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
