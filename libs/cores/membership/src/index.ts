export { accountOf, recordFactsOf } from './account.js';
export { ADDRESS_PROOF_FROM, type Claimant } from './address-proof.js';
export { AddressProofs, type JoinProof, PROOF_LIMIT_MS, type ProofHost } from './address-proofs.js';
export { isCheckedByUrl } from './address-rule.js';
export { type Change, type OfServices } from './change.js';
export {
  type Command,
  FAILURE_CLASSES,
  type FailureClass,
  type Fault,
  type MemberCommand,
  type OperatorCommand,
  type PublishedCommand,
  type Registered,
  type RegistrationCommand,
  type SingleCommand,
  type SuspectCause,
} from './command.js';
export { afterNaming, likeliestEnvironment, type ServiceEnvironment } from './environments.js';
export { exclusionOf, EXCLUSIONS_FROM, type Identity, isSameIdentity } from './exclusion.js';
export { NO_TOKENS, Reviews, TOKEN_GRACE_MS, type TokenEvidence, unsignedBeat } from './reviews.js';
export { DispensableCount, makeRoom } from './giving-way.js';
export { hindranceTo, HOLDS_FROM } from './command-versions.js';
export {
  type Admission,
  type Damping,
  isGone,
  type Member,
  type Profile,
  type Registration,
  type ActiveStatus,
} from './member.js';
export { type Entry } from './entry.js';
export { Membership } from './membership.js';
export { changesOf, type Outcome, rejectIfStale, type SingleOutcome } from './outcome.js';
export { incarnationAfter, isRegisteredAs } from './registration.js';
export { type Forgetting } from './replacement.js';
export { Publishing, type SendingTask } from './publishing.js';
export { describeRejection, type Rejection } from './rejection.js';
export { haveAllLeft, settleAfterRestart } from './restart.js';
export { type MembershipRules, membershipRules, type MembershipSettings, rulesIn } from './rules.js';
export { conditionOf, roleOf } from './service-role.js';
export { isStopped, servicesOf } from './service-status.js';
export * from './service-takers.js';
export { type MembershipSnapshot } from './snapshot.js';
export { fnv1a } from './hash.js';
export { environmentIn, namespaceIn, programIn, releaseIn } from './origin.js';
export { formatMixture } from './mixture-text.js';
export * from './mixtures.js';
export * from './own-services.js';
export { countVoters, hindranceOf, ownHindranceOf, type VoterCount } from './voters.js';
export { listOperatorSteps, type OperatorStep } from './operator-steps.js';
export { isPlainlyNotProduction } from './environments.js';
