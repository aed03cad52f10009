/**
 * Writes docs/reference/configuration.md, and the settings that `muster init` explains, from the schemas that the services parse.
 * `--check` fails when either is not up to date.
 *
 * Also fails when a setting is not documented, when a service has a section that other services would not skip, or when
 * two services mean different things by one name. Needs a build.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

const root = resolve(dirname(fileURLToPath(import.meta.url)), '..');
const load = (path) => import(pathToFileURL(join(root, path)).href);

const { describeConfig, KNOWN_SECTIONS } = await load('libs/common/config/dist/index.js');

/** [{ service, settings }] of every app with a config.ts, which exports its schema as `<app>Schema`. */
async function services() {
  const found = [];
  for (const service of readdirSync(join(root, 'apps')).sort()) {
    if (!existsSync(join(root, 'apps', service, 'src', 'config.ts'))) continue;
    const built = join('apps', service, 'dist', 'config.js');
    if (!existsSync(join(root, built))) throw new Error(`${built} is missing: run npm run build first`);
    const schema = (await load(built))[`${service}Schema`];
    if (schema === undefined) throw new Error(`apps/${service}/src/config.ts must export ${service}Schema`);
    found.push({ service, settings: describeConfig(schema) });
  }
  return found;
}

const all = await services();
const problems = [];

/** Map of section -> Map of key -> { setting, byService: Map of service -> default }. */
function collect() {
  const sections = new Map();
  for (const { service, settings } of all) {
    for (const setting of settings) {
      const section = sections.get(setting.section) ?? new Map();
      sections.set(setting.section, section);
      const known = section.get(setting.key) ?? { setting, byService: new Map() };
      section.set(setting.key, known);
      known.byService.set(service, setting.defaultValue);
      check(setting, known.setting, service);
    }
  }
  return sections;
}

function check(setting, first, service) {
  const { key, section, meta, kind } = setting;
  if (!meta.doc) problems.push(`${key} (${service}) has no .meta({ doc })`);
  if (kind === 'number' && !meta.range) problems.push(`${key} (${service}) is a number without .meta({ range })`);
  if (/(Ms|Bytes|Seconds)$/.test(key) && !meta.unit)
    problems.push(`${key} (${service}) has a unit in its name and none in .meta({ unit })`);
  if (!KNOWN_SECTIONS.includes(section))
    problems.push(
      `section ${section} (${service}) is missing in libs/common/config/src/known-names.ts: other services would refuse a file that has it`,
    );
  if (JSON.stringify(meta) !== JSON.stringify(first.meta) || kind !== first.kind)
    problems.push(`${key} means something else in ${service} than in another service`);
}

const cell = (text) => String(text).replaceAll('|', '\\|').replaceAll('\n', ' ');
const code = (value) => `\`${cell(value)}\``;

function written(value) {
  if (Array.isArray(value)) return value.length === 0 ? 'empty' : code(value.join(','));
  if (typeof value === 'object' && value !== null)
    return Object.keys(value).length === 0 ? 'empty' : code(JSON.stringify(value));
  return value === '' ? 'empty' : code(value);
}

function defaultOf({ setting, byService }) {
  if (setting.meta.defaultDoc) return cell(setting.meta.defaultDoc);
  const values = [...new Set([...byService.values()].map((value) => JSON.stringify(value)))];
  if (values.length > 1) return [...byService].map(([service, value]) => `${written(value)} (${service})`).join(', ');
  return values[0] === undefined ? 'none' : written(setting.defaultValue);
}

function row(entry) {
  const { key, env, meta } = entry.setting;
  const variables = [env, meta.env].filter(Boolean).map(code).join(', ');
  const raising = meta.raising ? ` *Raising it:* ${meta.raising}` : '';
  const [range, meaning] = [cell(meta.range ?? ''), cell((meta.doc ?? '') + raising)];
  return `| ${[code(key), variables, defaultOf(entry), meta.unit ?? '', range, meaning].join(' | ')} |`;
}

function sectionText(name, settings) {
  const users = [...new Set([...settings.values()].flatMap(({ byService }) => [...byService.keys()]))];
  const who = users.length === all.length ? 'Every service.' : `Read by: ${users.join(', ')}.`;
  return `## ${name}

${who}

| setting | variable | default | unit | range | meaning |
|---|---|---|---|---|---|
${[...settings.values()].map(row).join('\n')}
`;
}

const sections = collect();
for (const section of KNOWN_SECTIONS.filter((name) => !sections.has(name)))
  problems.push(
    `section ${section} in libs/common/config/src/known-names.ts belongs to no service: misspelt settings in it would pass unseen`,
  );
const order = [...sections.keys()].sort((a, b) => KNOWN_SECTIONS.indexOf(a) - KNOWN_SECTIONS.indexOf(b));
const text = `<!-- Written by tools/config-docs.mjs from the schemas; change those, then run: npm run docs:config -->

# Configuration

A setting comes from its environment variable, else from the YAML file that \`MUSTER_CONFIG\` names, else from its default.
One file may serve all services: each reads its own sections and skips those of the others. An unknown section or setting is an error.
\`muster init\` writes such a file, with every setting explained.

This file, and those of routes, receivers, members, users, tokens, secrets and certificates, may be in UTF-8, or UTF-16 with a byte order mark. Lines may end in LF, CRLF or CR, and a no-break space between names and values counts as a blank.
YAML may use anchors and \`<<\`. A name may also be written with dots, below \`cluster\`, or without
\`Ms\`, and a duration with a unit: \`cluster.failure.timeout: 20s\` sets \`failure.timeoutMs\` to 20000.

\`\`\`yaml
heartbeat:
  intervalMs: 500
cluster:
  coordinators: [http://10.0.0.1:8081, http://10.0.0.2:8081]
node:
  zone: rack-7
  tags: { tier: front }
\`\`\`

Lists may be written \`a,b\` and maps \`key=value,key=value\`, as they must be in the environment; an empty variable counts as
absent. Blanks and quotes around the value of a variable are no part of it, except for \`MUSTER_CLUSTER_SECRET\`, which
is used exactly as written, so that all releases read the same secret. In both places, \`\${NAME}\` and
\`\${NAME:-otherwise}\` stand for a variable of the environment, and \`$\${\` for the text \`\${\`. What Kubernetes and Docker
inject for a service whose name begins with \`muster-\` is skipped.

Values that make no sense stop the start: every problem on a line of its own, with setting, variable, value and rule, exit
code 78.

Rule between settings: \`failure.timeoutMs\` must be more than three times \`heartbeat.intervalMs\`.

${order.map((name) => sectionText(name, sections.get(name))).join('\n')}`;

if (problems.length > 0) {
  console.error([...new Set(problems)].join('\n'));
  process.exit(1);
}
const files = { 'docs/reference/configuration.md': text, 'apps/cli/src/init/settings.generated.ts': settingsModule() };
for (const [name, content] of Object.entries(files)) {
  const target = join(root, name);
  if (existsSync(target) && readFileSync(target, 'utf8') === content) console.log(`${name} is up to date`);
  else if (process.argv.includes('--check')) {
    console.error(`${name} is not what the schemas say: run npm run docs:config and commit it`);
    process.exitCode = 1;
  } else {
    writeFileSync(target, content);
    console.log(`${name}: ${all.length} services, ${order.length} sections`);
  }
}

/** For `muster init`: the command line may not import the services that own the schemas. */
function settingsModule() {
  const lines = order
    .flatMap((name) => [...sections.get(name).values()])
    .map((entry) => {
      const { key, env, meta, defaultValue } = entry.setting;
      const { doc, unit, range, raising } = meta;
      const defaultText = defaultOf(entry);
      const byDefault = defaultText === written(defaultValue) ? { defaultValue } : { defaultText };
      const services = entry.byService.size === all.length ? undefined : [...entry.byService.keys()];
      return `  ${JSON.stringify({ key, env, services, ...byDefault, doc, unit, range, raising })},`;
    });
  return `// Written by tools/config-docs.mjs from the schemas; change those, then run: npm run docs:config
import type { Setting } from './starting-config.js';

export const SETTINGS: readonly Setting[] = [
${lines.join('\n')}
];
`;
}
