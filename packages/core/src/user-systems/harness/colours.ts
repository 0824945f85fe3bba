/** Loggers such as NestJS's colour their output even if it goes to no terminal. */
export function withoutColours(log: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: a colour begins with the escape character
  return log.includes('\u001b') ? log.replace(/\u001b\[[\d;]*m/g, '') : log
}
