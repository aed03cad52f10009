/** Intended losses, as exceptions.json lists them: each has a `reason`, and a `loss` that is one line or several. */

/** Losses without an exception, and exceptions that are unused or lack a reason. */
export function unexcused(losses, exceptions) {
  const lines = exceptions.flatMap(({ loss, reason }) => [loss].flat().map((one) => ({ loss: one, reason })));
  const excused = lines.map(({ loss }) => loss);
  return [
    ...losses.filter((loss) => !excused.includes(loss)),
    ...lines.flatMap(({ loss, reason }) => {
      if (!losses.includes(loss)) return [`${loss} (in exceptions.json, and not lost: take it out there)`];
      return /\w \w/.test(reason ?? '') ? [] : [`${loss} (in exceptions.json without a reason)`];
    }),
  ];
}

/** The exceptions, reduced to these losses. */
export const exceptionsFor = (losses, exceptions) =>
  exceptions.flatMap(({ loss, reason }) => {
    const kept = [loss].flat().filter((one) => losses.includes(one));
    return kept.length === 0 ? [] : [{ loss: kept.length === 1 ? kept[0] : kept, reason }];
  });
