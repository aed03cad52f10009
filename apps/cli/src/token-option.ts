/** The option of every command that asks a cluster which may want to know who asks. */
import { Option } from 'commander';

export const tokenOption = (): Option =>
  new Option('--token-file <file>', 'file with the access token (default: MUSTER_TOKEN)');
