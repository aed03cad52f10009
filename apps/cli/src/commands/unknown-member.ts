/** The error message for a name that no member has. */
import { readStatus } from '../cluster-client/cluster-client.js';
import type { CliContext } from '../context.js';
import { type ClusterOptions, sameCluster, urlsFor } from '../options/cluster-urls.js';
import { tokenFor } from '../options/credentials.js';

const NAMED_MAX = 5;

/** Names the members of the service, if `name` is one. */
export async function unknownMember(context: CliContext, name: string, options: ClusterOptions): Promise<string> {
  const answer = await readStatus(urlsFor(context, options), tokenFor(context, options)).catch(() => null);
  const ids = Object.values(answer?.status.membership ?? {})
    .filter(({ service }) => service === name)
    .map(({ nodeId }) => nodeId);
  if (ids.length === 0)
    return `no member is named "${name}"; \`${sameCluster(context.terminal.command, 'members', options)}\` lists the known ones`;
  const more = ids.length > NAMED_MAX ? ` and ${ids.length - NAMED_MAX} more` : '';
  return `"${name}" is a service; name one of its members: ${ids.toSorted().slice(0, NAMED_MAX).join(', ')}${more}`;
}
