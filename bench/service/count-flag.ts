/** Parses a positive integer, or ends the process with exit code 2. */
export function countFlag(name: string, text: string): number {
  if (/^[1-9]\d*$/.test(text)) return Number(text)
  process.stderr.write(`bench: ${name} is '${text}': it must be a positive integer\n`)
  return process.exit(2)
}
