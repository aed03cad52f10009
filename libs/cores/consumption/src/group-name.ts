/** The name of a group as heartbeats carry it. */
const GROUP_LENGTH_MAX = 51;

/** Returns a group's name for a check. A long name loses its middle, because generated names differ at their ends. */
export const groupInCheck = (group: string): string =>
  group.length <= GROUP_LENGTH_MAX ? group : `${group.slice(0, 25)}…${group.slice(-25)}`;
