/** Remembers through which packages work comes into this process, and whether the agent counts that work. */
import { declaredPackages } from '../hooks/manifests.js';

const isCountedByPackage = new Map<string, boolean>();

export function noteUncounted(name: string): void {
  if (!isCountedByPackage.has(name)) isCountedByPackage.set(name, false);
}

/** An MCP server answers a failed tool with the status 200. Its SDK is an ES module, so it is looked for in the manifest. */
export function noteMcpServer(): void {
  const name = declaredPackages().find((declared) => declared.startsWith('@modelcontextprotocol/'));
  if (name !== undefined) noteUncounted(name);
}

/** Notes that the work of a package is counted after all, because it reaches the program through an observed framework. */
export const noteCounted = (name: string): void => void isCountedByPackage.set(name, true);

export const listUncountedPackages = (): string[] =>
  [...isCountedByPackage].flatMap(([name, isCounted]) => (isCounted ? [] : name)).sort();
