/** Which instances a DNS name stands for. */
import type { Address, Instance } from '../instance.js';

export type Addressed = Instance & { readonly address: Address };

const LABEL = /^[a-z0-9-]{1,63}$/;
/** `billing.service`, `_http._tcp.billing.service` and `_billing._tcp.service` (RFC 2782). */
const SERVICE_NAME = /^(?:(?:_https?\._tcp\.)?([^._]+)|_([^.]+)\._tcp)\.service$/;
/** Names with nothing but other names below them. NXDOMAIN would deny those too (RFC 8020). */
const PARENT_NAME = /^(?:|node|service|_tcp\.(?:[^.]+\.)?service)$/;

/** The part of `name` before `domain`, in lower case; null for a name outside of it. */
export function nameWithin(name: string, domain: string): string | null {
  const lower = name.toLowerCase();
  if (lower === domain) return '';
  return lower.endsWith(`.${domain}`) ? lower.slice(0, -domain.length - 1) : null;
}

/** `name` is relative to the domain. Null when it does not exist; empty when it exists and has no address. */
export function instancesNamed(name: string, instances: readonly Instance[]): readonly Addressed[] | null {
  if (PARENT_NAME.test(name)) return [];
  if (name.endsWith('.node')) {
    const label = name.slice(0, -'.node'.length);
    const found =
      instances.find(({ member }) => nodeLabel(member.nodeId) === label) ??
      instances.find(({ member }) => member.nodeId.toLowerCase() === label);
    return found === undefined ? null : [found].filter(hasAddress);
  }
  const [, plain, underscored] = SERVICE_NAME.exec(name) ?? [];
  const all = instances.filter(({ member }) => member.service === (plain ?? underscored));
  return all.length === 0 ? null : all.filter(hasAddress).filter(({ health }) => health === 'passing');
}

/** A node id as one DNS label. Ids that are not valid labels get a checksum, so that they stay distinct. */
export function nodeLabel(nodeId: string): string {
  if (LABEL.test(nodeId)) return nodeId;
  const readable = nodeId.toLowerCase().replaceAll(/[^a-z0-9]/g, '-');
  return `${readable.slice(0, 54)}-${fnv1a(nodeId).toString(16)}`;
}

const hasAddress = (instance: Instance): instance is Addressed => instance.address !== null;

export function fnv1a(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at += 1) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return hash >>> 0;
}
