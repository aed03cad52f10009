/** Names of members, services, zones and local processes, for completion. */
import type { ClusterStatus, MemberStatusView } from '@muster/contracts';
import { getJson } from '../../../cluster-client/http-json.js';
import type { CliContext } from '../../../context.js';
import { findHome, readState } from '../../../local-cluster/state-file.js';
import { urlsFor } from '../../../options/cluster-urls.js';
import { tokenFor } from '../../../options/credentials.js';
import type { Position } from './position.js';

export type Candidate = readonly [word: string, description?: string];

/** Short, because the user is waiting at the prompt. */
const ANSWER_MS_MAX = 500;
/** Members choose their own zone, and bash inserts a candidate without quoting it. */
const PLAIN_WORD = /^[\w.-]+$/;

/** `placeholder` is what the help calls the value, such as `node`. Rejects when the cluster does not answer. */
export async function clusterNames(
  context: CliContext,
  { command, given }: Position,
  placeholder: string,
): Promise<Candidate[]> {
  const [data] = given.get('data') ?? [];
  const [tokenFile] = given.get('token-file') ?? [];
  if (placeholder === 'name' && command.parent?.name() === 'muster' && command.name() !== 'peer')
    return (readState(findHome(context.cwd, data))?.processes ?? []).map(({ name }) => [name]);
  const namesOf = NAMES[placeholder];
  if (namesOf === undefined) return [];
  const token = tokenFor(context, { tokenFile, url: given.get('url') ?? [], data });
  const members = await Promise.any(
    urlsFor(context, { url: given.get('url') ?? [], data }).map(async (url) => {
      const { body } = await getJson(`${url}/cluster/status`, ANSWER_MS_MAX, { token });
      return Object.values((body as ClusterStatus).membership);
    }),
  );
  const isAboutRaft = [command.parent, command.parent?.parent].some((above) => above?.name() === 'raft');
  return members
    .filter(({ service }) => !isAboutRaft || service === 'coordinator')
    .flatMap(namesOf)
    .filter(([word]) => PLAIN_WORD.test(word));
}

const node = ({ nodeId, status }: MemberStatusView): Candidate[] => [[nodeId, status]];
const NAMES: Readonly<Record<string, (member: MemberStatusView) => Candidate[]>> = {
  node,
  nodes: node,
  names: (member) => [[member.service], ...node(member)],
  service: ({ service }) => [[service]],
  zone: ({ zone }) => [[zone]],
};
