/**
 * Whether several processes can lock files on a file system.
 *
 * A lock that two hosts hold at once silently corrupts data. So only file systems known to lock correctly are accepted:
 * local ones, and the shared ones named here.
 */
import type { Mount } from './mounts.js';

export type Locking =
  /** Used by one host only, so its processes can also share memory. */
  | { readonly kind: 'local' }
  /** May be used by several hosts, and locks work across them. */
  | { readonly kind: 'shared' }
  | { readonly kind: 'none'; readonly reason: string };

/** Local file systems that report no block device. */
const LOCAL = new Set(['tmpfs', 'ramfs', 'overlay', 'btrfs', 'zfs', 'bcachefs', 'aufs', 'rootfs']);
/** File systems on a block device that several hosts share. */
const CLUSTERED = new Set(['gfs2', 'ocfs2']);

export const SHARED_FILE_SYSTEMS = 'NFS 4, CephFS and GFS2';

export function lockingOf({ type, options, isOnDevice }: Mount): Locking {
  if (type === 'nfs4' || type === 'nfs') return nfsLocking(options);
  if (type === 'ceph') return { kind: 'shared' };
  if (type === 'gfs2')
    return options.some((option) => option === 'localflocks' || option === 'lockproto=lock_nolock')
      ? none('GFS2 is mounted with locks of one host only')
      : { kind: 'shared' };
  if (LOCAL.has(type) || (isOnDevice && !CLUSTERED.has(type))) return { kind: 'local' };
  return none(`locks on ${type} do not reach other hosts reliably`);
}

function nfsLocking(options: readonly string[]): Locking {
  const version = options.find((option) => option.startsWith('vers='))?.slice('vers='.length) ?? '3';
  if (!version.startsWith('4')) return none(`NFS ${version} loses locks when a host or the server restarts`);
  const local = options.find((option) => /^(nolock|local_lock=(?!none))/.test(option));
  return local === undefined ? { kind: 'shared' } : none(`NFS is mounted with ${local}`);
}

const none = (reason: string): Locking => ({ kind: 'none', reason });
