/** The ways in which a broker is lost, and returns. */
import type { BrokerHost } from './hosts.js';

export interface Harm {
  readonly key: string;
  readonly name: string;
  begin(host: BrokerHost): Promise<void> | void;
  end(host: BrokerHost): Promise<void> | void;
}

export const HARMS: readonly Harm[] = [
  { key: 'kill', name: 'killed', begin: ({ broker }) => broker.end('SIGKILL'), end: ({ broker }) => broker.start() },
  { key: 'freeze', name: 'frozen', begin: ({ broker }) => broker.freeze(), end: ({ broker }) => broker.thaw() },
  { key: 'cut', name: 'cut off', begin: ({ link }) => link.cut(), end: ({ link }) => link.mend() },
  {
    key: 'restart',
    name: 'restarted',
    begin: ({ broker }) => broker.end('SIGTERM'),
    end: ({ broker }) => broker.start(),
  },
];
