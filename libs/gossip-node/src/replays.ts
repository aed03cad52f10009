/**
 * Recognises encrypted packets that came before. Older ones are let through: their incarnations and sequence numbers are
 * out of date, so the protocol ignores them.
 */

/** Packets that are remembered. Count. */
const REMEMBERED = 1024;
/** An encrypted packet ends with its authentication tag, which no other packet has. */
const TAG_BYTES = 16;

export class Replays {
  private readonly tags = new Set<string>();

  /** For a packet that a key has opened. Remembers it. */
  isRepeated(packet: Buffer): boolean {
    const tag = packet.toString('latin1', packet.length - TAG_BYTES);
    if (this.tags.has(tag)) return true;
    this.tags.add(tag);
    const [oldest = ''] = this.tags;
    if (this.tags.size > REMEMBERED) this.tags.delete(oldest);
    return false;
  }
}
