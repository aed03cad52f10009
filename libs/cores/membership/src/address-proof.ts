/**
 * An address takes requests for a service only if nothing shows that another process answers there (ADR 041). This file
 * says what to ask about an address, and what the answer means for a member. No answer, a sibling, a sidecar or a shared
 * ingress excludes nobody.
 */
import type { Answerer, MemberRecord } from '@muster/contracts';
import { addressOf, addressesOf } from './address-rule.js';
import { afterNaming, isStray, type ServiceEnvironment } from './environments.js';
import type { ForeignAddress } from './member.js';
import { environmentIn, programIn } from './origin.js';

/** The state version from which members are excluded for their address. */
export const ADDRESS_PROOF_FROM = 7;
/** At most this many probe ports are asked about one address. */
const PROBES_MAX = 16;

/** A process that announces an address. */
export type Claimant = Pick<MemberRecord, 'nodeId' | 'incarnation' | 'service' | 'tags' | 'httpUrl' | 'probeUrl'>;

export interface Question {
  /** Those whose probe ports show which machine the host leads to. */
  readonly probed: readonly Claimant[];
  /** Where to ask by HTTP. Null if no agent would answer, so that the request would reach an application. */
  readonly httpUrl: string | null;
}

const PROOF_TAG = 'muster-proof';
const BASE_PATH = /^\w+:\/\/[^/]+\/[^?#]/;

/** The preload announces a port on which the process listens, unless its tag says otherwise. */
const proofsOf = ({ tags }: Claimant): string[] =>
  tags[PROOF_TAG]?.split('+') ?? (programIn(tags) === undefined ? [] : ['port']);

const holdsPort = (claimant: Claimant): boolean => proofsOf(claimant).includes('port');
const answersQuestion = (claimant: Claimant): boolean => proofsOf(claimant).includes('http');

const hasAgent = ({ tags, probeUrl }: Claimant): boolean => PROOF_TAG in tags || probeUrl !== null;
const hostOf = (address: string | undefined): string | undefined => address?.slice(0, address.lastIndexOf(':'));

/** The addresses at which a member must answer itself. A URL with a path leads through an ingress. */
export const provableAddressesOf = ({ httpUrl, tags }: Claimant): string[] =>
  addressesOf({ httpUrl: BASE_PATH.test(httpUrl ?? '') ? null : httpUrl, tags });

function answererOf({ nodeId, service, tags }: Pick<Claimant, 'nodeId' | 'service' | 'tags'>): Answerer {
  const environment = environmentIn(tags);
  return { nodeId, service, ...(environment !== undefined && { environment }) };
}

const kindOf = ({ service, tags }: Claimant): string => `${service} ${environmentIn(tags) ?? ''}`;

/** Whether members of different services or environments announce the address. */
export const isContested = (claimants: readonly Claimant[]): boolean => new Set(claimants.map(kindOf)).size > 1;

/** `running` are those of `all` that may answer. Null if none of them can prove anything. */
export function questionAbout(
  address: string,
  running: readonly Claimant[],
  all: readonly Claimant[],
): Question | null {
  const onHost = running.filter(({ probeUrl }) => hostOf(addressOf(probeUrl)) === hostOf(address));
  const oneOfEachKind = [...new Map(onHost.map((claimant) => [kindOf(claimant), claimant])).values()];
  const isProbed = isContested(all) && oneOfEachKind.some(holdsPort) && oneOfEachKind.length <= PROBES_MAX;
  const asked = running.find((claimant) => answersQuestion(claimant) && addressOf(claimant.httpUrl) === address);
  return isProbed || asked !== undefined
    ? { probed: isProbed ? oneOfEachKind : [], httpUrl: asked?.httpUrl ?? null }
    : null;
}

/** Whether the question by HTTP would probably reach an application, because its agent does not answer it. */
export const wouldDisturb = (reached: readonly Claimant[]): boolean =>
  reached.some((claimant) => !answersQuestion(claimant) && (holdsPort(claimant) || !reached.some(answersQuestion)));

/**
 * Who answers at an address; null if nothing has answered. `reached` are the probed claimants that have answered as
 * themselves, and `named` is the answer by HTTP.
 */
export function answerersOf(reached: readonly Claimant[], named: readonly Answerer[] | null): Answerer[] | null {
  const holders = reached.filter(holdsPort).map(answererOf);
  // Workers that share a port take turns in answering, so all that hold it count.
  if (named !== null && named.length > 0) return [...named.map(withPlainEnvironment), ...holders];
  // Only the preload sees where its process listens, so any other claimant on that machine may be the one that answers.
  const isKnown = (claimant: Claimant): boolean => holdsPort(claimant) || programIn(claimant.tags) !== undefined;
  if (holders.length > 0 && reached.every(isKnown)) return holders;
  return named === null && reached.length === 0 ? null : [];
}

const withPlainEnvironment = ({ nodeId, service, environment = '' }: Answerer): Answerer =>
  answererOf({ nodeId, service, tags: { 'muster-environment': environment } });

/** Null unless `answerers` show that the address leads to another service or environment than that of the claimant. */
export function judgeAddress(
  claimant: Claimant,
  address: string,
  answerers: readonly Answerer[],
  environment: ServiceEnvironment | undefined,
): ForeignAddress | null {
  const ownName = environmentIn(claimant.tags);
  const isSibling = ({ service, environment: name }: Answerer): boolean => {
    // A member without an agent may be a second name for the process of another service.
    if (service !== claimant.service) return !hasAgent(claimant);
    return !isStray(name, ownName === undefined ? afterNaming(environment, name) : { name: ownName });
  };
  const [answeredBy] = answerers;
  return answeredBy === undefined || answerers.some(isSibling) ? null : { address, answeredBy };
}
