/**
 * Detects replays of recent encrypted packets. Older replays pass, but their incarnations and sequence numbers are out
 * of date, so the protocol ignores them.
 */

/** Packets that are remembered. Count. */
const REMEMBERED = 1024;
/** An encrypted packet ends with its authentication tag, which no other packet has. */
const TAG_BYTES = 16;

export class Replays {
  private readonly tags = new Set<string>();

  /** Call only for a packet that was decrypted successfully. Also records it. */
  isRepeated(packet: Buffer): boolean {
    const tag = packet.toString('latin1', packet.length - TAG_BYTES);
    if (this.tags.has(tag)) return true;
    this.tags.add(tag);
    const [oldest = ''] = this.tags;
    if (this.tags.size > REMEMBERED) this.tags.delete(oldest);
    return false;
  }
}
