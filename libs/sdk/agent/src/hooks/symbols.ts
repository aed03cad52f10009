/** Node and undici keep some state under symbols that they do not export. */
export const symbolOf = (owner: object, description: string): symbol | undefined =>
  Object.getOwnPropertySymbols(owner).find((one) => one.description === description);

export function underSymbol(owner: object, description: string): unknown {
  const symbol = symbolOf(owner, description);
  return symbol && Reflect.get(owner, symbol);
}
