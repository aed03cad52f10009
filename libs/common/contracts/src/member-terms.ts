/** The statuses of a member, and what an operator can do to it. */

export const MEMBER_STATUSES = ['JOINING', 'HEALTHY', 'DEGRADED', 'SUSPECT', 'DOWN', 'LEAVING', 'LEFT'] as const;

/** What an operator can do to a member: `POST /cluster/members/:nodeId/<action>`. */
export const OPERATOR_ACTIONS = ['cordon', 'uncordon', 'drain', 'evict', 'forget', 'adopt'] as const;
export type OperatorAction = (typeof OPERATOR_ACTIONS)[number];
