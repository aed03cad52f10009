/** The members of a cluster in the formats of other tools. */
export { agentCheckReply } from './agent-check.js';
export { Changes } from './consul/changes.js';
export {
  catalogEntry,
  catalogServices,
  checkEntry,
  healthEntry,
  nodeEntry,
  registeredBy,
  registeredChecks,
  serviceEntry,
} from './consul/entries.js';
export { InvalidBody } from './consul/fields.js';
export { serviceNamed } from './consul/names.js';
export { readCheck, readReport, readService } from './consul/registration.js';
export { type ConsulQuery, type Nearby, readQuery, selected } from './consul/query.js';
export { instancesNamed, nameWithin } from './dns/names.js';
export { type DnsReply, dnsReply, type DnsZone } from './dns/records.js';
export { type Address, addressOf, type Health, hostPort, type Instance, instancesOf } from './instance.js';
export { type TargetGroup, targetGroups } from './prometheus.js';
