/** Makes text that a peer has chosen safe to print: it can then neither forge lines of a log nor control a terminal. */
export function sanitizePeerText(text: string): string {
  return text.replaceAll(/\p{Cc}+/gu, ' ')
}
