/** What the name and the tags of a spec say about when it runs, and beside how many others. Pure. */

/**
 * @typedef {'unit' | 'io' | 'e2e' | 'long'} Tier
 * @typedef {object} Spec
 * @property {string} file relative to the checkout
 * @property {Tier} tier
 * @property {boolean} isQuick whether `npm test` runs it
 * @property {boolean} isAlone whether it needs the machine for itself
 * @property {number} minutes about how long a long test takes
 */

/** The tier of a spec: `x.io.spec.ts`, `x.e2e.spec.ts`, `x.long.spec.ts`, and `unit` for any other name.
 * @param {string} file @returns {Tier} */
export const tierOf = (file) => /\.(io|e2e|long)\.spec\.ts$/.exec(file)?.[1] ?? 'unit';

/** Nx's target for each tier that `npm run test:all` runs. */
export const TARGETS = { unit: 'test', io: 'test-io', e2e: 'test-e2e' };

/** A unit spec that takes longer gets the tag `@slow`. */
export const QUICK_SECONDS_MAX = 3;

const TAGS = { unit: ['slow'], io: ['quick'], e2e: ['quick', 'alone'], long: ['alone', 'minutes'] };

/** Reads the tags in the comment that a spec begins with. @param {string} file @param {string} text @returns {Spec} */
export function specOf(file, text) {
  const tier = tierOf(file);
  const comment = /^\/\*\*.*?\*\//s.exec(text)?.[0] ?? '';
  const tags = new Map([...comment.matchAll(/\* @([a-z]+)(?: (\d+))?(?=\s)/g)].map(([, tag, value]) => [tag, value]));
  const unknown = [...tags.keys()].find((tag) => !TAGS[tier].includes(tag));
  if (unknown !== undefined)
    throw new Error(`${file} has the tag @${unknown}, and a spec of the tier ${tier} takes @${TAGS[tier].join(', @')}`);
  return {
    file,
    tier,
    isQuick: tier === 'unit' ? !tags.has('slow') : tags.has('quick'),
    isAlone: tags.has('alone'),
    minutes: Number(tags.get('minutes') ?? 1),
  };
}

/** A worker with the processes that its test starts. */
const WORKER_BYTES = 1024 ** 3;
/** Tests of I/O mostly wait. A drill waits too, but its cluster keeps half a core busy, and more while it starts. */
const WORKERS_PER_CORE = { unit: 1, io: 2, e2e: 1, long: 1 };

/** @param {Tier} tier @param {{ cores: number, memoryBytes: number }} machine @returns {number} */
export const workersOf = (tier, { cores, memoryBytes }) =>
  Math.max(1, Math.floor(Math.min(cores * WORKERS_PER_CORE[tier], memoryBytes / WORKER_BYTES)));

/**
 * The longest files start first, so that none of them runs by itself at the end.
 * @param {Spec[]} specs @returns {{ together: Spec[], alone: Spec[] }}
 */
export const longSchedule = (specs) => ({
  together: specs.filter(({ isAlone }) => !isAlone).toSorted((one, other) => other.minutes - one.minutes),
  alone: specs.filter(({ isAlone }) => isAlone),
});
