/**
 * The `postpack` script of libraries that users pack with `npm pack -w`. npm's own tarball depends on private libraries
 * of this workspace, which an installation would look for in the registry; this replaces it with one that contains them.
 */
import { basename, resolve } from 'node:path';
import { packPackages } from './packages.mjs';

const { INIT_CWD = '.', npm_config_pack_destination: destination = '.', npm_config_dry_run: isDryRun } = process.env;
const root = resolve(import.meta.dirname, '..', '..');

if (isDryRun !== 'true') await packPackages(root, resolve(INIT_CWD, destination), undefined, [basename(process.cwd())]);
