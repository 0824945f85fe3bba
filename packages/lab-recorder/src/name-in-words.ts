/** An identifier as words: `lastLogIndex` as `last log index`, `lockedQC` as `locked QC`. */
export function nameInWords(name: string): string {
  return name
    .replace(/(?<=[a-z\d])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])|_/g, ' ')
    .replace(/\b[A-Z](?=[a-z])/g, (letter) => letter.toLowerCase())
}
