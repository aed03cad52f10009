/** Keeps a service from starting in a way that refuses the members which it has served so far. */
import { accessModeOf, type AccessModeSettings, ConfigError, readAccessMode, writeAccessMode } from '@muster/config';
import { isLoopback } from '../service-host.js';

export interface MemberStore {
  /** The file that records the mode of access. */
  readonly modeFile: string;
  /** Whether the service has run on this data before. */
  readonly hasRun: boolean;
}

const LOCK_OUT =
  'this data folder has served other machines, and without tokens their members would now be refused. Set access.open (MUSTER_ACCESS_OPEN) to true to go on without tokens, or set access.rolesFile, or set access.open to false to serve this machine only: see docs/operating/security.md#close-a-running-cluster';

/** Throws a `ConfigError`, or records the mode of this start. Call it before the store is opened. */
export function refuseLockOut(
  config: AccessModeSettings & { readonly http: { readonly host: string } },
  { modeFile, hasRun }: MemberStore,
): void {
  const mode = accessModeOf(config);
  const isUnasked = mode === 'local' && config.access.open === undefined && !isLoopback(config.http.host);
  if (isUnasked && hasRun && readAccessMode(modeFile) !== 'local') throw new ConfigError([LOCK_OUT]);
  try {
    writeAccessMode(modeFile, mode);
  } catch {
    // The store reports a disk that cannot be written. A missing record only makes the next start ask.
  }
}
