/** The programs of the manual that the test of the packages runs. */
import { readFileSync } from 'node:fs';
import { repositoryFile } from '../src/repository.js';

export const PAGES_OF_EXAMPLES = {
  'billing.ts': 'docs/guides/agent.md',
  'billing.mjs': 'tools/release/muster-agent.md',
  'caller.mjs': 'docs/guides/client.md',
} as const;

/**
 * The code block that begins with the comment `// name`. So that many can run at once, its service name and
 * ports are taken from the environment: SERVICE, PORT, and OFFSET for the cluster.
 */
export function example(name: keyof typeof PAGES_OF_EXAMPLES): string {
  const page = PAGES_OF_EXAMPLES[name];
  const blocks = readFileSync(repositoryFile(page), 'utf8').split(/^```\w*\n/m);
  const code = blocks.find((block) => block.startsWith(`// ${name}\n`));
  if (code === undefined) throw new Error(`${page} has no example that begins with "// ${name}"`);
  return code
    .replaceAll("'billing'", 'String(process.env.SERVICE)')
    .replaceAll(/:(\d{4})'/g, ":' + ($1)")
    .replaceAll(/\b8\d8\d\b/g, '$& + Number(process.env.OFFSET)')
    .replaceAll('9000', 'Number(process.env.PORT)');
}
