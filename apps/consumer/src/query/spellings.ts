/** The different ways in which the same text can be written, which a search treats as equal. Pure. */

/** An accent is part of its letter, or a character of its own, as in the file names of macOS. */
export const spellingsOf = (text: string): string[] => [
  ...new Set([text, text.normalize('NFC'), text.normalize('NFD')]),
];

/** Greek has two lower cases of "Σ", one of them for the end of a word. */
export const withOneSigma = (text: string): string => text.replaceAll(/[Σς]/g, 'σ');
