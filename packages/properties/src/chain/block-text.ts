/** A block's name in every report. It is the end of its id, since proof of work makes the beginnings look alike. */
export function blockText(id: string): string {
  return id.slice(-8)
}
