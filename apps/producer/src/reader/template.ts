/**
 * Fills in message templates (https://messagetemplates.org) as Serilog and others write them beside their values:
 * `Order {OrderId} cost {Amount:0.00}`. Pure.
 */
const TEMPLATE_CHARS_MAX = 32_768;
const HOLE = /\{\{|\}\}|\{[@$]?(\w{1,64})(?:,-?\d{1,4})?(:[^{}]{1,64})?\}/g;

/**
 * `valueOf` gives the text of a property, undefined when there is none: the hole stays as it is. `renderings` are those
 * values that the writer formatted itself, in the order of the holes that ask for it.
 */
export function renderTemplate(
  template: string,
  valueOf: (name: string) => string | undefined,
  renderings: readonly unknown[] = [],
): string {
  // A longer template would be truncated anyway.
  if (template.length > TEMPLATE_CHARS_MAX) return template;
  let [formatted, filledChars] = [0, 0];
  return template.replaceAll(HOLE, (hole: string, name: string | undefined, format: string | undefined) => {
    if (name === undefined) return hole.slice(0, 1);
    // A template can repeat a large value thousands of times.
    if (filledChars > TEMPLATE_CHARS_MAX) return hole;
    const rendering = format === undefined ? undefined : renderings[formatted++];
    const text = typeof rendering === 'string' ? rendering : valueOf(name);
    filledChars += text?.length ?? 0;
    return text ?? hole;
  });
}
