/** Keeps the first `maxLength` code units of a longer text, and adds an ellipsis. */
export function shortened(text: string, maxLength: number): string {
  // The cut may split a surrogate pair.
  return text.length > maxLength ? `${text.slice(0, maxLength).toWellFormed()}…` : text
}

/** Shortens a text so that it has at most `width` code units, including the ellipsis. */
export function fitted(text: string, width: number): string {
  return text.length > width ? shortened(text, width - 1) : text
}
