/** The text of the configuration file that `muster init` writes. Pure. */
import { wrap } from '../terminal/layout.js';

export interface Setting {
  /** Such as `heartbeat.intervalMs`. */
  readonly key: string;
  readonly env: string;
  /** The services that read it; absent if all do. */
  readonly services?: readonly string[];
  readonly defaultValue?: unknown;
  /** Describes the default where it is not one fixed value. */
  readonly defaultText?: string;
  /** Markdown, like the other texts. */
  readonly doc: string;
  readonly unit?: string;
  readonly range?: string;
  readonly raising?: string;
}

const TEXT_WIDTH = 95;
const HEADER = `## Settings of Muster. One file serves all services: name it in MUSTER_CONFIG.
##
## Every setting is commented out, so its default applies. To change one, remove the "# " before it.
## An environment variable wins over this file. Write \${NAME} to take a secret from the environment.
## The pages named here (docs/…) are in Muster's repository.
##
## \`muster up\` needs no setting, and chooses names, ports, folders, bus and database itself.
## For a cluster on several hosts, begin with these (see docs/operating/production.md):
##   bus.url                your Kafka brokers
##   cluster.coordinators   the addresses of all three coordinators
##   cluster.secretFile     the secret that the coordinators share
##   access.rolesFile       the tokens that may change members
##   node.dataDir           a folder that survives restarts
##   database.url           PostgreSQL, if you run consumers
##   redis.url              Redis, if you run several gateways`;

export function startingConfig(settings: readonly Setting[]): string {
  const sections = [...Map.groupBy(settings, ({ key }) => key.slice(0, key.indexOf('.')))].map(([name, own]) => {
    const readers = own[0]?.services?.join(', ') ?? 'every service';
    return `## Read by ${readers}.\n${name}:\n${own.map(settingText).join('\n\n')}`;
  });
  return `${[HEADER, ...sections].join('\n\n')}\n`;
}

function settingText({ key, env, doc, raising, unit, range, defaultText, defaultValue }: Setting): string {
  const labelled = (facts: Readonly<Record<string, string | undefined>>): string[] =>
    Object.entries(facts).flatMap(([label, text]) => (text === undefined ? [] : [`${label}: ${text}`]));
  const facts = labelled({ Default: defaultText, Range: range, Unit: unit, Variable: env }).join('. ');
  const explanation = [doc, ...labelled({ 'Raising it': raising }), facts].flatMap((text) =>
    wrap(withoutLinks(text), TEXT_WIDTH),
  );
  // JSON is valid YAML.
  const value = defaultValue === undefined ? '' : ` ${JSON.stringify(defaultValue)}`;
  return [...explanation.map((line) => `  ## ${line}`), `  # ${key.slice(key.indexOf('.') + 1)}:${value}`].join('\n');
}

const withoutLinks = (markdown: string): string =>
  markdown.replaceAll(/\[([^\]]+)\]\(([^)#]+)[^)]*\)/g, '$1 (docs/$2)');
