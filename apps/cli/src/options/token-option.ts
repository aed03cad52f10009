/** The `--token-file` option of commands that query a cluster. */
import { Option } from 'commander';

export const tokenOption = (): Option =>
  new Option('--token-file <file>', 'file with the access token (default: MUSTER_TOKEN)');
