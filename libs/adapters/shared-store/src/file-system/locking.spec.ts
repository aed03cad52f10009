import { lockingOf } from './locking.js';
import { mountOf } from './mounts.js';

const MOUNTS = `22 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw
30 22 0:40 / /shared rw,relatime shared:2 - nfs4 10.0.0.9:/export rw,vers=4.2,proto=tcp,local_lock=none
31 22 0:41 / /shared/old rw,relatime - nfs 10.0.0.9:/old rw,vers=3,proto=tcp
32 22 0:42 / /shared/alone rw,nolock - nfs4 10.0.0.9:/alone rw,vers=4.1,local_lock=all
33 22 0:43 / /mnt/with\\040blank rw - cifs //server/share rw
34 22 0:44 / /run rw - tmpfs tmpfs rw
35 22 0:45 / /host rw - fuse.sshfs me@host: rw
36 22 0:46 / /ceph rw - ceph 10.0.0.1:/ rw
37 22 8:2 / /san rw - gfs2 /dev/sdb rw
38 22 8:3 / /san1 rw - gfs2 /dev/sdc rw,localflocks
39 22 0:47 / /layers rw - overlay overlay rw
40 22 8:4 / /run/disk rw - xfs /dev/sdd rw
41 22 8:5 / /ocfs rw - ocfs2 /dev/sde rw
`;

test.each([
  ['/data/x', 'local', ''],
  ['/sharedby/x', 'local', ''],
  ['/run/x', 'local', ''],
  ['/run/disk/x', 'local', ''],
  ['/layers', 'local', ''],
  ['/shared/x', 'shared', ''],
  ['/ceph/x', 'shared', ''],
  ['/san/x', 'shared', ''],
  ['/shared/old/x', 'none', 'NFS 3 loses locks'],
  ['/shared/alone/x', 'none', 'mounted with nolock'],
  ['/mnt/with blank/x', 'none', 'cifs'],
  ['/host/x', 'none', 'fuse.sshfs'],
  ['/san1/x', 'none', 'locks of one host only'],
  ['/ocfs/x', 'none', 'ocfs2'],
])('B1: locks at %s are %s %s', (path, kind, reason) => {
  const mount = mountOf(path, MOUNTS);
  if (mount === undefined) throw new Error('no mount was found');
  const locking = lockingOf(mount);
  expect(locking.kind).toBe(kind);
  expect('reason' in locking ? locking.reason : '').toContain(reason);
});

test('where nobody tells of mounts there is none', () => expect(mountOf('/data', '')).toBeUndefined());
