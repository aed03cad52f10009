import type { Shed } from '@muster/contracts';

/** True if a gateway refuses requests because the members do not keep up, and not at a limit of its own. */
export const isOnBehalfOfService = ({ reason }: Pick<Shed, 'reason'>): boolean => reason.startsWith('service-');
