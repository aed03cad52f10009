/** Selects specs by the arguments after `npm test --`. */
import { relative, resolve } from 'node:path';
import { root } from './specs.mjs';

/**
 * An argument is a project (`agent`), or the path of a spec or a folder. No argument means all.
 * @param {import('./specs.mjs').Project[]} projects
 * @param {string[]} args
 * @param {string[]} tiers
 * @returns {import('./specs.mjs').Spec[]}
 */
export function selectSpecs(projects, args, tiers) {
  const isWanted = ({ tier }) => tiers.includes(tier);
  const all = projects.flatMap(({ specs }) => specs);
  const chosen = args.flatMap((arg) => {
    const project = projects.find(({ name }) => name === arg || name === `@muster/${arg}`);
    const path = relative(root, resolve(process.env.INIT_CWD ?? '.', arg));
    const named = project?.specs ?? all.filter(({ file }) => file === path || file.startsWith(`${path}/`));
    if (named.some(isWanted)) return named;
    if (named.length > 0) throw new Error(`${arg} has no tests of the tier ${tiers.join(' or ')}: ${hintFor(named)}`);
    const known = projects.filter(({ specs }) => specs.some(isWanted)).map(({ name }) => name.replace('@muster/', ''));
    throw new Error(`${arg} is no project and no path with tests; the projects are: ${known.join(', ')}`);
  });
  return (args.length === 0 ? all : [...new Set(chosen)]).filter(isWanted);
}

const hintFor = (specs) =>
  specs.every(({ tier }) => tier === 'long') ? 'use `npm run test:long`' : 'use `npm test` without --tier';
