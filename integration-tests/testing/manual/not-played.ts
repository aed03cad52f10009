/** The commands in the pages of `pages.ts` that `manual.long.spec.ts` does not run, each with the reason. */

export const NOT_PLAYED: readonly (readonly [command: RegExp, reason: string])[] = [
  [
    /^(helm|kubectl|alias muster='kubectl|IMAGE=)/,
    'It needs a Kubernetes cluster. The Kubernetes drills install the chart and patch a service.',
  ],
  [/^docker /, 'It needs a Docker daemon. The drills of the image and of compose have one.'],
  [/^muster rollout --recreate$/, 'It replaces the containers of compose.'],
  [
    /^(EXTRAOPTS|GATEWAY_\w+)=/,
    "It is a line of HAProxy's defaults. `load-balancers.long.spec.ts` runs that configuration.",
  ],
  [/^export REDIS_URL='redis:\/\/:PASSWORD@/, 'It needs a Redis that fails over, which `redis-nodes` tests.'],
  [
    /^(muster (forget|adopt|raft|token|run --advertise-port)|node --cpu-prof)$/,
    'It names a command or an option, and is no whole command.',
  ],
  [/^npm start$/, 'It names the local cluster of a checkout, which `npm test` starts.'],
  [/^npm run bench /, 'It is a benchmark, and takes the whole machine.'],
  [/^muster backup$/, 'It needs a consumer with a database, which a server lacks. The drills of backups run it.'],
];

export const isPlayed = (command: string): boolean => !NOT_PLAYED.some(([pattern]) => pattern.test(command));
