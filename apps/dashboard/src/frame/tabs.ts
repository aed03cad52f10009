/** The entries of the navigation. Pure. */

/** `key` follows `g` to open the page. */
export const TABS = [
  { path: '/', name: 'Overview', key: 'o' },
  { path: '/problems', name: 'Problems', key: 'p' },
  { path: '/topology', name: 'Topology', key: 't' },
  { path: '/members', name: 'Members', key: 'm' },
  { path: '/groups', name: 'Consumer groups', key: 'n' },
  { path: '/leases', name: 'Leases', key: 's' },
  { path: '/logs', name: 'Logs', key: 'l' },
  { path: '/events', name: 'Events', key: 'e' },
  { path: '/history', name: 'History', key: 'y' },
  { path: '/coordinators', name: 'Coordinators', key: 'c' },
  { path: '/gateways', name: 'Gateways', key: 'h' },
] as const;

/** The path of the entry that an address belongs to. */
export function tabOf(location: string): string {
  const path = `/${location.split('/')[1] ?? ''}`;
  return path === '/group' || path === '/problem' ? `${path}s` : path;
}
