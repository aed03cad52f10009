/** Turns the settings of the preload into options of an agent: reads the files that they name, and finds coordinators. */
import { readFileSync } from 'node:fs';
import { messageOf, savedText } from '@muster/base';
import { followSeeds } from '../lane/discovery.js';
import { type PreloadedOptions, SEEDS } from '../identity/preloaded.js';
import { safely } from '../hooks/guards.js';
import { FOUND } from '../identity/origin.js';
import { valueOf } from '../identity/variables.js';
import type { Settings } from './settings.js';

const NAMESPACE_FILE = '/var/run/secrets/kubernetes.io/serviceaccount/namespace';

/**
 * Builds the agent's options, and throws if a file that a setting names cannot be read. After each search for
 * coordinators, `onLookup` is called with the reason why it failed, or with null.
 */
export function agentOptionsOf(settings: Settings, onLookup?: (fault: string | null) => void): PreloadedOptions {
  const { service, nodeId, tags, tls, seeds, errorMessages, tokenFile, zoneFile } = settings;
  const token = (): string | undefined => textOf('MUSTER_ACCESS_TOKEN_FILE', tokenFile) ?? settings.token;
  token();
  const coordinators = followSeeds(seeds, { token, tls }, onLookup);
  const zone = settings.zone ?? textOf('MUSTER_NODE_ZONE_FILE', zoneFile);
  const found = { [FOUND]: { namespace: 'namespace' in tags ? undefined : ownNamespace(), program: settings.program } };
  return {
    ...found,
    service,
    nodeId,
    tags,
    tls,
    errorMessages,
    token,
    zone,
    coordinators,
    worker: true,
    [SEEDS]: seeds,
  };
}

/** Returns the pod's namespace. It is undefined outside Kubernetes, and empty if the pod cannot find it out. */
function ownNamespace(): string | undefined {
  if (process.env['KUBERNETES_SERVICE_HOST'] === undefined) return undefined;
  return valueOf(process.env, 'POD_NAMESPACE') ?? safely(() => readFileSync(NAMESPACE_FILE, 'utf8').trim()) ?? '';
}

function textOf(variable: string, file: string | undefined): string | undefined {
  try {
    return file === undefined ? undefined : savedText(readFileSync(file)).trim() || undefined;
  } catch (error) {
    throw new Error(`${variable} cannot be read: ${messageOf(error)}`, { cause: error });
  }
}
