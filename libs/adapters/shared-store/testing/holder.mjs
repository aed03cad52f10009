/** Takes the lock of a folder as `FolderLock` does, says so, and holds it until it is killed. */
import { DatabaseSync } from 'node:sqlite';

const database = new DatabaseSync(process.argv[2], { timeout: 5000 });
database.exec('begin immediate');
process.stdout.write('held\n');
setInterval(() => database.isTransaction, 1000);
