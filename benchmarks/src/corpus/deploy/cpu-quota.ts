/** A CPU limit for some processes, as a container has. It needs the right to create a cgroup. */
import { existsSync, mkdtempSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const PERIOD_US = 100_000;
const QUOTA_US_MIN = 1000;

export class CpuQuota {
  private readonly isV1 = existsSync('/sys/fs/cgroup/cpu/cpu.cfs_quota_us');
  private readonly root = this.isV1 ? '/sys/fs/cgroup/cpu' : '/sys/fs/cgroup';
  private readonly folder = mkdtempSync(join(this.root, 'muster-corpus-'));

  constructor(pids: readonly number[]) {
    for (const pid of pids) writeFileSync(join(this.folder, 'cgroup.procs'), String(pid));
  }

  set(cores: number): void {
    const quotaUs = Math.max(QUOTA_US_MIN, Math.round(cores * PERIOD_US));
    writeFileSync(join(this.folder, this.isV1 ? 'cpu.cfs_quota_us' : 'cpu.max'), String(quotaUs));
  }

  /** The processes return to the cgroup of this one, which has started them. */
  remove(): void {
    const line = this.isV1 ? /[:,]cpu(?:,\w+)*:(.*)/ : /^0::(.*)/m;
    const own = line.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1] ?? '';
    for (const pid of readFileSync(join(this.folder, 'cgroup.procs'), 'utf8').match(/\d+/g) ?? [])
      writeFileSync(join(this.root, own, 'cgroup.procs'), pid);
    rmdirSync(this.folder);
  }
}
