import { UsageError } from '@quorate/primitives/usage-error'

const maxBytes = 1.5 * 2 ** 20

/**
 * Reads an argument that was left out from standard input.
 * @param usage the command with the argument, for the error message
 */
export async function standardInput(argument: string, usage: string): Promise<Uint8Array> {
  if (process.stdin.isTTY) throw new UsageError(`the ${argument} is missing: ${usage}`)
  const pieces: Buffer[] = []
  let length = 0
  for await (const piece of process.stdin as AsyncIterable<Buffer>) {
    length += piece.length
    if (length > maxBytes)
      throw new UsageError(`the ${argument} is too large: the limit is 1.5 MiB`)
    pieces.push(piece)
  }
  return Buffer.concat(pieces)
}
