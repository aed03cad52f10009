/** Reads a CSV file with the columns TimeStamp, Value and Label. */
import { readFileSync } from 'node:fs';

export function readLabelled(path: string): { readonly value: number; readonly isLabelled: boolean }[] {
  const [, ...lines] = readFileSync(path, 'utf8').trim().split('\n');
  return lines.map((line) => {
    const [, value = NaN, label = NaN] = line.replaceAll('"', '').split(',').map(Number);
    if (Number.isNaN(value + label)) throw new Error(`${path}: expected TimeStamp,Value,Label, found ${line}`);
    return { value, isLabelled: label === 1 };
  });
}
