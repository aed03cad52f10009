/** What each drill does to a running installation. Requests, verdicts and messages are judged around it. */
import assert from 'node:assert/strict';
import { isReady, nameOf } from '@muster/test-cluster';
import { COORDINATORS, type Installation } from './installation.js';
import { coordinatorsBeforeGateways, type Harm } from './judge.js';
import { oomKill, oomKillFailing, outlier } from './plain-service.js';

export type Drill = (installation: Installation, image: string) => Promise<Harm | void>;

export const OLD_RELEASE = '97d81d15';

export async function installExample(installation: Installation, image: string): Promise<void> {
  await installation.deploy(image, { podFacts: { namespaces: [installation.namespace.name] } });
  await installation.deployHello(image);
}

const upgrade: Drill = async (installation, image) => {
  const { appliedIndex, stateVersion: oldVersion } = await installation.raft();
  const { roles: _roles, ...secrets } = await installation.secrets();
  await installExample(installation, image);
  await installation.settled();
  const { changes } = await installation.changesSince(appliedIndex);
  assert.deepEqual(coordinatorsBeforeGateways(changes), COORDINATORS, 'a gateway was upgraded before a coordinator');
  await installation.muster('raft', 'upgrade', '--yes');
  const { stateVersion, stateVersionMax } = await installation.raft();
  assert(stateVersion === stateVersionMax && stateVersion !== oldVersion, `the state version is ${stateVersion}`);
  const kept = await installation.secrets();
  const changed = Object.keys(secrets).filter((key) => kept[key] !== secrets[key]);
  assert.deepEqual(changed, []);
};

/** Run in the witness: signs in at the first gateway, and prints who the session belongs to at each. */
const SIGN_IN = `const [password, ...gateways] = process.argv.slice(1);
const body = JSON.stringify({ name: 'operator', password });
const { headers } = await fetch(gateways[0] + '/login', { method: 'POST', headers: { 'content-type': 'application/json' }, body });
const cookie = headers.getSetCookie().map((line) => line.split(';')[0]).join('; ');
for (const url of gateways) console.log((await (await fetch(url + '/api/session', { headers: { cookie } })).json()).user);`;

const install: Drill = async (installation) => {
  const { namespace } = installation;
  const password = Buffer.from((await installation.secrets())['operator-password'] ?? '', 'base64').toString();
  const members = Object.values((await installation.status()).membership);
  const gateways = members.filter(({ service }) => service === 'gateway').map(({ httpUrl }) => httpUrl ?? '');
  const script = ['node', '--input-type=module', '-e', SIGN_IN, password, ...gateways];
  const users = await namespace.kubectl(['exec', 'witness', '--', ...script]);
  assert.equal(users, 'operator\n'.repeat(gateways.length));
  await allAnswer(installation);
};

const restarts: Drill = async ({ namespace }) => {
  for (const workload of ['statefulset/muster-coordinator', 'deployment/muster-gateway', 'deployment/hello']) {
    await namespace.kubectl(['rollout', 'restart', workload]);
    await namespace.rolledOut(workload);
  }
};

const scale: Drill = async (installation) => {
  for (const replicas of [20, 3]) {
    await installation.namespace.kubectl(['scale', 'deployment/hello', `--replicas=${replicas}`]);
    await installation.namespace.rolledOut('deployment/hello');
    await installation.settled();
    assert.equal(await allAnswer(installation), replicas);
  }
};

const wrongToken: Drill = async (installation) => {
  const { namespace } = installation;
  const good = (await namespace.pods('hello')).map(nameOf).toSorted();
  await namespace.kubectl(['set', 'env', 'deployment/hello', 'MUSTER_TOKEN=a-token-that-nobody-knows']);
  const refused = await namespace.until('the new pod is refused, and fails its readiness probe', async () => {
    const pod = nameOf((await namespace.pods('hello')).find((one) => !good.includes(nameOf(one))));
    assert.match(await namespace.kubectl(['logs', pod]), /token/i);
    const events = await namespace.kubectl(['get', 'events', `--field-selector=involvedObject.name=${pod}`]);
    assert.match(events, /Readiness probe failed.*503/);
    return pod;
  });
  assert.deepEqual((await namespace.pods('hello')).filter(isReady).map(nameOf).toSorted(), good);
  assert(!(refused in (await installation.status()).membership), `${refused} became a member`);
  await namespace.kubectl(['rollout', 'undo', 'deployment/hello']);
  await namespace.rolledOut('deployment/hello');
};

/** The volume of the leader, which is the hardest case. */
const lostVolume: Drill = async (installation) => {
  const { namespace } = installation;
  const { leaderId, clusterId } = await installation.raft();
  assert(leaderId !== null, 'nobody leads');
  const { storeId } = await installation.raft(leaderId);
  await namespace.kubectl(['delete', `persistentvolumeclaim/data-${leaderId}`, `pod/${leaderId}`, '--wait=false']);
  await namespace.until(`${leaderId} votes with a new store`, async () => {
    const now = await installation.raft(leaderId);
    assert.notEqual(now.storeId, storeId);
    assert.equal(now.clusterId, clusterId);
    assert(now.peers.some((peer) => peer.storeId === now.storeId && peer.voter));
  });
};

const allCoordinators: Drill = async (installation) => {
  const { clusterId, term } = await installation.raft();
  await installation.namespace.kubectl(['delete', 'pods', ...COORDINATORS]);
  await installation.settled();
  const now = await installation.raft();
  assert(now.clusterId === clusterId && now.term > term, 'the same group did not elect a new leader');
  // Whoever stops after the majority is gone cannot record that it left.
  return { crashed: COORDINATORS, problems: ['cluster/majority', 'service/coordinator'] };
};

const crash: Drill = async (installation) => {
  const { namespace } = installation;
  const [pod] = await namespace.pods('hello');
  const victim = nameOf(pod);
  const url = `${(await installation.status()).membership[victim]?.httpUrl}/crash`;
  await namespace.kubectl(['exec', 'witness', '--', 'node', '-e', "fetch(process.argv[1], { method: 'POST' })", url]);
  await namespace.until('the crash is told', async () =>
    assert(
      (await installation.seen()).notifications.some(
        ({ change, title }) => change === 'opened' && title.includes(victim),
      ),
    ),
  );
  return { crashed: [victim], problems: ['service/hello'] };
};

/** Waits until every pod of `hello` has answered through a gateway, and returns their number. */
function allAnswer(installation: Installation): Promise<number> {
  return installation.namespace.until('every pod of hello answers', async () => {
    const { answers } = await installation.seen();
    const pods = (await installation.namespace.pods('hello')).map(nameOf);
    assert.deepEqual(
      pods.filter((pod) => !(pod in answers)),
      [],
    );
    return pods.length;
  });
}

export const DRILLS: Readonly<Record<string, Drill>> = {
  upgrade,
  install,
  restarts,
  scale,
  'wrong-token': wrongToken,
  'lost-volume': lostVolume,
  'all-coordinators': allCoordinators,
  crash,
  'oom-kill': oomKill,
  outlier,
  'oom-kill-failing': oomKillFailing,
};
