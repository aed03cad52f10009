/** Moves the focus among shapes by where they are on the screen. */

const DIRECTIONS: Readonly<Record<string, readonly [x: number, y: number]>> = {
  ArrowRight: [1, 0],
  ArrowLeft: [-1, 0],
  ArrowDown: [0, 1],
  ArrowUp: [0, -1],
};
/** Weight of sideways distance relative to distance in the key's direction. */
const ASIDE = 4;

/** Returns false if the key is not an arrow key. */
export function walk(map: HTMLElement, from: HTMLElement, key: string): boolean {
  const direction = DIRECTIONS[key];
  if (direction === undefined) return false;
  const [right, down] = direction;
  const start = from.getBoundingClientRect();
  let nearest: HTMLElement | null = null;
  let least = Number.POSITIVE_INFINITY;
  for (const tile of map.querySelectorAll<HTMLElement>('a[data-node]')) {
    const { x, y } = tile.getBoundingClientRect();
    const [dx, dy] = [x - start.x, y - start.y];
    const ahead = dx * right + dy * down;
    const distance = ahead + ASIDE * Math.abs(dx * down + dy * right);
    if (ahead <= 2 || distance >= least) continue;
    least = distance;
    nearest = tile;
  }
  if (nearest !== null) {
    from.tabIndex = -1;
    nearest.tabIndex = 0;
    nearest.focus();
  }
  return true;
}
