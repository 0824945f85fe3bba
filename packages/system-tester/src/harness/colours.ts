const escapeCharacter = '\u001b'
const colour = new RegExp(`${escapeCharacter}\\[[\\d;]*m`, 'g')

/** Loggers such as NestJS's colour their output even if it goes to no terminal. */
export function withoutColours(log: string): string {
  return log.includes(escapeCharacter) ? log.replace(colour, '') : log
}
