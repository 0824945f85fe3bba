export const refusedCode = 2

/** Reports a wrong command line, and ends the process with `refusedCode`. */
export function refuse(message: string): never {
  process.stderr.write(`bench: ${message}\n`)
  return process.exit(refusedCode)
}
