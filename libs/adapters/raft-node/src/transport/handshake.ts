/**
 * Mutual authentication of two members, before any Raft message. No I/O.
 *
 * hello (caller's nonce) -> welcome (callee's nonce and proof) -> confirm (caller's proof) -> accepted. A proof is an
 * HMAC with the cluster secret over both identities, both nonces and the sender's side, so it can be neither replayed
 * nor reflected. Only TLS protects the later traffic.
 */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';

export interface Identity {
  readonly clusterId: string;
  readonly nodeId: string;
  /** Identifies the store. A member with a wiped disk counts as a different member. */
  readonly storeId: string;
  /** `host:port` where it listens now; it may differ from one start to the next. */
  readonly address: string;
  /** Highest supported state version. The first release omits it, and supports 1. */
  readonly stateVersionMax?: number;
}

export type HandshakeMessage =
  | {
      readonly kind: 'hello';
      readonly version: number;
      readonly identity: Identity;
      /** Node id of the intended callee. */ readonly to: string;
      readonly nonce: string;
    }
  | { readonly kind: 'welcome'; readonly identity: Identity; readonly nonce: string; readonly proof: string }
  | { readonly kind: 'confirm'; readonly proof: string }
  | { readonly kind: 'accepted' }
  | { readonly kind: 'refused'; readonly reason: string };

export const VERSION = 1;
/** Maximum size of a handshake message. */
export const HANDSHAKE_BYTES_MAX = 4096;

export class HandshakeRefused extends Error {
  override readonly name = 'HandshakeRefused';
}

/** Returns the reason to refuse a member, for its operator, or null. */
export type Admits = (identity: Identity) => string | null;

export interface Own {
  readonly identity: Identity;
  /** The first is used to authenticate; all are accepted. They can change at run time. */
  secrets: readonly string[];
  readonly admits: Admits;
}

export function encodeHandshake(message: HandshakeMessage): Uint8Array {
  return Buffer.from(JSON.stringify(message));
}

export function decodeHandshake(bytes: Buffer): HandshakeMessage {
  if (bytes.byteLength > HANDSHAKE_BYTES_MAX)
    throw new HandshakeRefused(`a handshake of ${bytes.byteLength} bytes: is this a Raft port?`);
  return JSON.parse(bytes.toString('utf8')) as HandshakeMessage;
}

/** The side that connects. */
export class Caller {
  private hasConfirmed = false;
  /** Null until the callee is authenticated. */
  callee: Identity | null = null;
  /** The secret that authenticated the callee. */
  secret = '';
  private readonly nonce = randomBytes(16).toString('hex');

  constructor(
    private readonly own: Own,
    private readonly to: string,
  ) {}

  hello(): HandshakeMessage {
    return { kind: 'hello', version: VERSION, identity: this.own.identity, to: this.to, nonce: this.nonce };
  }

  /** Returns the reply, or null when the handshake is complete. Throws `HandshakeRefused`. */
  next(message: HandshakeMessage): HandshakeMessage | null {
    if (message.kind === 'refused') throw new HandshakeRefused(message.reason);
    if (message.kind === 'accepted' && this.hasConfirmed) return null;
    if (message.kind !== 'welcome') throw new HandshakeRefused(`it answered a hello with '${message.kind}'`);
    const { identity, nonce, proof } = message;
    const parts = [this.own.identity, identity, this.nonce, nonce] as const;
    const known = this.own.secrets.find((secret) => isProof(proof, proofOf('callee', secret, ...parts)));
    if (known === undefined)
      throw new HandshakeRefused(
        'it does not know the secret of the cluster: give all members the same cluster.secret',
      );
    if (identity.nodeId !== this.to)
      throw new HandshakeRefused(`it is '${identity.nodeId}', not '${this.to}': correct the address`);
    const reason = refusal(this.own, identity);
    if (reason !== null) throw new HandshakeRefused(reason);
    this.callee = identity;
    this.secret = known;
    this.hasConfirmed = true;
    // Answer with the secret that the callee used: it may not know a newer one yet.
    return { kind: 'confirm', proof: proofOf('caller', known, ...parts) };
  }
}

/** The side that was connected to. */
export class Callee {
  private readonly nonce = randomBytes(16).toString('hex');
  /** The secret that authenticated the caller. */
  secret = '';
  private hello: Extract<HandshakeMessage, { readonly kind: 'hello' }> | null = null;

  constructor(private readonly own: Own) {}

  /** Throws `HandshakeRefused`, whose message is safe to send to the caller. */
  welcome(message: HandshakeMessage): HandshakeMessage {
    if (message.kind !== 'hello')
      throw new HandshakeRefused(`a handshake begins with a hello, not with '${message.kind}'`);
    const { identity } = this.own;
    if (message.version !== VERSION)
      throw new HandshakeRefused(
        `it speaks version ${message.version}, this member version ${VERSION}: run the same build everywhere`,
      );
    if (message.to !== identity.nodeId)
      throw new HandshakeRefused(`this is '${identity.nodeId}', not '${message.to}': correct the address`);
    this.hello = message;
    return {
      kind: 'welcome',
      identity,
      nonce: this.nonce,
      proof: proofOf('callee', this.own.secrets[0] ?? '', message.identity, identity, message.nonce, this.nonce),
    };
  }

  /** Verifies the caller's proof and returns its identity. Throws `HandshakeRefused`. */
  confirmed(message: HandshakeMessage): Identity {
    const { hello } = this;
    if (message.kind !== 'confirm' || hello === null)
      throw new HandshakeRefused(`it answered a welcome with '${message.kind}'`);
    const parts = [hello.identity, this.own.identity, hello.nonce, this.nonce] as const;
    const known = this.own.secrets.find((secret) => isProof(message.proof, proofOf('caller', secret, ...parts)));
    if (known === undefined)
      throw new HandshakeRefused(
        'it does not know the secret of the cluster: give all members the same cluster.secret',
      );
    const reason = refusal(this.own, hello.identity);
    if (reason !== null) throw new HandshakeRefused(reason);
    this.secret = known;
    return hello.identity;
  }
}

function refusal({ identity: own, admits }: Own, other: Identity): string | null {
  if (other.clusterId !== own.clusterId)
    return `'${other.nodeId}' belongs to the cluster ${other.clusterId}, '${own.nodeId}' to ${own.clusterId}: one that missed a recovery joins again when its Raft store was moved away`;
  if (other.nodeId === own.nodeId) return `two members are called '${own.nodeId}': give each its own node.id`;
  return admits(other);
}

function proofOf(
  side: 'caller' | 'callee',
  secret: string,
  caller: Identity,
  callee: Identity,
  callerNonce: string,
  calleeNonce: string,
): string {
  // The versions are signed only if both sides know this field.
  const isKnown = caller.stateVersionMax !== undefined && callee.stateVersionMax !== undefined;
  const parts = [caller, callee].map(({ clusterId, nodeId, storeId, address, stateVersionMax }) => [
    clusterId,
    nodeId,
    storeId,
    address,
    ...(isKnown ? [stateVersionMax] : []),
  ]);
  return createHmac('sha256', secret)
    .update(JSON.stringify([side, VERSION, ...parts, callerNonce, calleeNonce]))
    .digest('hex');
}

function isProof(given: unknown, expected: string): boolean {
  const bytes = Buffer.from(typeof given === 'string' ? given : '');
  return bytes.byteLength === expected.length && timingSafeEqual(bytes, Buffer.from(expected));
}
