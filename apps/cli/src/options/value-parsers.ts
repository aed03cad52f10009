/** Parsers for the values of options. */
import { InvalidArgumentError } from 'commander';

export function atLeast(min: number): (text: string) => number {
  return (text) => {
    if (/^\d{1,9}$/.test(text) && Number(text) >= min) return Number(text);
    throw new InvalidArgumentError(`Give it a whole number from ${min} on.`);
  };
}

/** Takes a whole number within limits. */
export function count(min: number, max: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (/^\d+$/.test(text) && value >= min && value <= max) return value;
    throw new InvalidArgumentError(`Give it a whole number from ${min} to ${max}.`);
  };
}

export function text(charsMax: number): (given: string) => string {
  return (given) => {
    if (given.length <= charsMax) return given;
    throw new InvalidArgumentError(`It has ${given.length} characters; at most ${charsMax} are kept.`);
  };
}
