/** What specs get for `fast-check`: that package, with the seed of the run (`seedOf` in `run.mjs`). */
import { configureGlobal } from 'unseeded-fast-check';

export * from 'unseeded-fast-check';
export { default } from 'unseeded-fast-check';

const { MUSTER_TEST_SEED: seed = '' } = process.env;
if (seed !== '') configureGlobal({ seed: Number(seed) });
