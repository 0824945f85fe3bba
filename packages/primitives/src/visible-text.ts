/**
 * Invisible characters that a terminal interprets: control characters (Cc) except line ends and tabs, and
 * bidirectional overrides.
 */
const hidden = /[^\P{Cc}\n\t]|[\u2028-\u202e\u2066-\u2069]/gu

/** Escapes invisible characters, as in `\u001b`. Line ends and tabs stay, and JSON text keeps its meaning. */
export function visibleLines(text: string): string {
  return text.replace(
    hidden,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
}

/** Like `visibleLines`, but also escapes line ends and tabs. */
export function visibleText(text: string): string {
  return visibleLines(text.replaceAll('\n', '\\n').replaceAll('\t', '\\t').replaceAll('\r', '\\r'))
}
