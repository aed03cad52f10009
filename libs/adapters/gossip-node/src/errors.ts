/** Counts every network problem, and reports each kind at most once a minute. */
import { LogThrottle } from '@muster/base';
import type { Report } from '@muster/gossip';
import { formatAddress } from './wire/ip.js';

export const ERROR_TEXTS = {
  foreign: 'a packet of another cluster, or with a key that is not ours',
  broken: 'a packet that makes no sense',
  unreachable: 'nobody could be reached there',
  busy: 'more streams at once than we serve',
  replayed: 'a packet that came before',
  incompatible: 'a member with another version of the protocol',
  implausible: 'an accusation that cannot be true',
  objected: 'this member was reported as failed, and objected',
  'udp-blocked': 'a member answers by TCP only',
  'name-taken': 'two processes have one name',
  full: 'too many members',
} as const;
export type ErrorKind = keyof typeof ERROR_TEXTS;

export class ErrorCounter {
  readonly counts = Object.fromEntries(Object.keys(ERROR_TEXTS).map((kind) => [kind, 0])) as Record<ErrorKind, number>;
  private readonly throttle = new LogThrottle();

  constructor(private readonly report: (kind: ErrorKind, from: string, reason: string) => void) {}

  /** Counts the reports of the core that are errors. */
  note(report: Report): void {
    switch (report.kind) {
      case 'incompatible':
        return this.count(
          report.kind,
          report.name,
          `it speaks ${report.versions.slice(0, 2).join(' to ')}, we speak 2`,
        );
      case 'implausible':
        return this.count(report.kind, report.by, `${report.name} has no such incarnation`);
      case 'objected':
        return this.count(report.kind, report.to, 'if this repeats, check our load and the address that we advertise');
      case 'udp-blocked':
        return this.count(report.kind, report.name, 'if this repeats, check firewall, NAT and MTU for UDP');
      case 'name-taken':
        return this.count(
          report.kind,
          formatAddress(report.address),
          `unless ${report.name} was restarted, rename one`,
        );
      case 'full':
        return this.count(report.kind, report.name, 'it was not taken in');
      case 'bad-coordinate':
        return this.count('broken', report.name, 'its network coordinate is invalid, and was ignored');
      case 'surveyed':
      case 'member':
      case 'event':
    }
  }

  count(kind: ErrorKind, from: string, reason: string): void {
    this.counts[kind] += 1;
    // Throttle our few targets by address. Senders are unbounded, so throttle the rest by kind.
    const about = kind === 'unreachable' ? from : kind;
    if (this.throttle.admit(about, performance.now()) !== null) this.report(kind, from, reason);
  }
}
