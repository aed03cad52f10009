/** `member.js NAME PORT JOIN_PORT`: one of our members with default settings, which prints changes in serf's format. */
import { GossipNode } from '@muster/gossip-node/protocol';

const HOST = '127.0.0.1';
const [name = '', port, joinPort] = process.argv.slice(2);

const node = await GossipNode.start({
  name,
  host: HOST,
  port: Number(port),
  onReport: (report) => {
    if (report.kind !== 'member') return;
    if (report.is === 'joined') console.log(`EventMemberJoin: ${report.name}`);
    if (report.is === 'failed') console.log(`EventMemberFailed: ${report.name}`);
  },
});
console.log(`EventMemberJoin: ${name}`);
node.join([{ host: HOST, port: Number(joinPort) }]);
