/** Only a long test runs these programs, so this one notices at once when an edit of the manual removes one. */
import { example, PAGES_OF_EXAMPLES } from '../testing/manual-examples.js';

test.each(Object.keys(PAGES_OF_EXAMPLES) as (keyof typeof PAGES_OF_EXAMPLES)[])(
  'the manual has the program %s',
  (name) => {
    expect(example(name)).toContain("from 'muster-agent");
  },
);
