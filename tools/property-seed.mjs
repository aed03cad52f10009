/**
 * Runs before each spec file. In CI, property tests use a fixed seed, so that results depend only on the commit.
 * Elsewhere each run uses a new seed to find new cases. `MUSTER_PROPERTY_SEED` repeats a run.
 */
const { CI = '', MUSTER_PROPERTY_SEED: wanted = '' } = process.env;
const isCi = !['', '0', 'false'].includes(CI);
const CI_SEED = 20_261_121;

if (wanted !== '' || isCi) {
  const seed = wanted === '' ? CI_SEED : Number(wanted);
  if (!Number.isInteger(seed))
    throw new Error(`MUSTER_PROPERTY_SEED is '${wanted}', and has to be a whole number, as fast-check prints it`);
  const { configureGlobal } = await import('fast-check');
  configureGlobal({ seed });
}
