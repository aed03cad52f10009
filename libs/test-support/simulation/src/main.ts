/** `npm run simulate`: runs `raft`, `group`, `control`, `leases`, `sequences`, `harm`, `claims` or `twin`, or by default the fault matrix (`matrix-command.ts`). */
import { runControlCommand } from './control/control-command.js';
import { runRaftCommand } from './raft/raft-command.js';

const [word, ...args] = process.argv.slice(2);
if (word === 'raft') await runRaftCommand(args);
else if (word === 'group') await (await import('./group/group-command.js')).runGroupCommand(args);
else if (word === 'control') await runControlCommand(args);
else if (word === 'leases') await (await import('./leases/lease-command.js')).runLeaseCommand(args);
else if (word === 'sequences') await (await import('./sequences/sequence-command.js')).runSequenceCommand(args);
else if (word === 'harm') await (await import('./harm/harm-command.js')).runHarmCommand(args);
else if (word === 'claims') await (await import('./claims/claims-command.js')).runClaimsCommand(args);
else if (word === 'twin') await (await import('./twin/twin-command.js')).runTwinCommand(args);
else await import('./matrix-command.js');
