/** Quotes a text for a POSIX shell. */
export function shellWord(text: string): string {
  // zsh replaces =name with the path of that program.
  return /^(?!=)[\w.,:=@%+/-]+$/.test(text) ? text : `'${text.replaceAll(`'`, `'\\''`)}'`
}
