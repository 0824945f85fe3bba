import { readFileSync } from 'node:fs'
import { buffer } from 'node:stream/consumers'

/**
 * The bytes of a file, or of the standard input if the path is `-`. Node.js makes a pipe there non-blocking, so
 * `readFileSync` would fail with EAGAIN whenever the writer is slower than the reader.
 */
export async function readFileOrStdin(path: string): Promise<Buffer> {
  return path === '-' ? await buffer(process.stdin) : readFileSync(path)
}

/** How a sentence names a file, or the standard input if the path is `-`. */
export function inputName(path: string): string {
  return path === '-' ? 'the standard input' : path
}
