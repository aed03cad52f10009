/** Converts the text of an environment variable to its setting's type. The schema validates the result. */
import { unquoted } from './environment.js';
import type { LeafKind } from './leaf.js';
import { readYaml } from './yaml-document.js';

const NUMBER = /^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i;
const BOOLEANS: Readonly<Record<string, boolean>> = {
  true: true,
  '1': true,
  yes: true,
  on: true,
  false: false,
  '0': false,
  no: false,
  off: false,
};

/** Text that cannot be converted is returned unchanged, so that the schema's error shows what was written. */
export function fromText(kind: LeafKind, text: string): unknown {
  switch (kind) {
    case 'number':
      return NUMBER.test(text.trim()) ? Number(text) : text;
    case 'boolean':
      return BOOLEANS[text.trim().toLowerCase()] ?? text;
    case 'list':
      return items(text);
    case 'map':
      return pairs(text) ?? text;
    case 'text':
      return text;
  }
}

/** Returns the text unchanged if it is not YAML. */
export function fromYaml(text: string): unknown {
  const read = readYaml(text);
  return read.kind === 'read' ? read.value : text;
}

/** Matches a choice in any case: `INFO` gives `info`. */
export function choiceOf(choices: readonly string[], text: string): string | undefined {
  const word = text.toLowerCase();
  return choices.find((choice) => choice.toLowerCase() === (word === 'warning' ? 'warn' : word));
}

const UNITS_MS: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** `15s` is 15000; undefined for text without a unit. */
export function millisecondsOf(text: string): number | undefined {
  const [, amount, unit = ''] = /^(\d+(?:\.\d+)?) ?(ms|s|m|h|d)$/.exec(text) ?? [];
  return amount === undefined ? undefined : Math.round(Number(amount) * (UNITS_MS[unit] ?? 1));
}

const items = (text: string): string[] =>
  text
    .split(',')
    .map(unquoted)
    .filter((item) => item !== '');

function pairs(text: string): Record<string, string> | null {
  const entries = items(text).map((item) => [item, item.indexOf('=')] as const);
  if (entries.some(([, at]) => at < 1)) return null;
  return Object.fromEntries(entries.map(([item, at]) => [item.slice(0, at).trim(), item.slice(at + 1).trim()]));
}
