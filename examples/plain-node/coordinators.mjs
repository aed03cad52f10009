/** All of them. The default is the cluster of `npm start`. */
export const coordinators = (
  process.env.MUSTER_CLUSTER_COORDINATORS ?? 'http://127.0.0.1:8081,http://127.0.0.1:8181,http://127.0.0.1:8281'
).split(',');
