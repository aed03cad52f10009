/** Customers made of ordinary words, which no rule about the shape of a word can tell from those of a program. */
import fc from 'fast-check';

/** No word may occur in Muster's own texts, in the test's programs, or among the technical words of errors. */
const WORDS = {
  name: ['rosalind', 'thaddeus', 'philippa', 'barnaby', 'gwendolyn', 'leopold', 'henrietta', 'ignatius', 'cordelia'],
  street: ['hawthorn', 'lindenallee', 'mulberry', 'kingfisher', 'primrose', 'sycamore', 'foxglove', 'bramble'],
  food: ['nougat', 'marzipan', 'rhubarb', 'goulash', 'pistachio', 'focaccia', 'tiramisu', 'sauerkraut', 'paella'],
  illness: ['asthma', 'diabetes', 'migraine', 'shingles', 'eczema', 'gastritis', 'measles', 'tinnitus', 'malaria'],
  town: ['tübingen', 'besançon', 'logroño', 'białystok', 'воронеж', 'καλαμάτα', '名古屋市', 'eskişehir'],
  // No count, port or duration begins with a zero, so a PIN that is found is no coincidence.
  pin: ['0472', '0815', '0937', '0263', '0598', '0741', '0386', '0659'],
} as const;

export type Customer = Readonly<Record<keyof typeof WORDS, string>>;

export const PLANTED_WORDS: readonly string[] = Object.values(WORDS).flat();

const capitalised = (word: string): string => word.charAt(0).toUpperCase() + word.slice(1);
export const listSpellings = (word: string): string[] => [word, capitalised(word), word.toUpperCase()];
const spellings = (words: readonly string[]) => fc.constantFrom(...words.flatMap(listSpellings));

const customer: fc.Arbitrary<Customer> = fc.record({
  name: spellings(WORDS.name),
  street: spellings(WORDS.street),
  food: spellings(WORDS.food),
  illness: spellings(WORDS.illness),
  town: spellings(WORDS.town),
  pin: fc.constantFrom(...WORDS.pin),
});

/** The seed of the run decides who they are. */
export const drawCustomers = (count: number): Customer[] => fc.sample(customer, { numRuns: count, unbiased: true });
