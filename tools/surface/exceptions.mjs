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
