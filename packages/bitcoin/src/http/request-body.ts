import type { IncomingMessage } from 'node:http'
import { HttpError } from './http-door.ts'

/** A block of 4,000,000 bytes in hexadecimal digits, and room around it. */
const maxBody = 9_000_000

/** @throws HttpError if it is longer than any correct one */
export async function readBody(request: IncomingMessage): Promise<string> {
  const parts: Buffer[] = []
  let length = 0
  for await (const part of request) {
    length += (part as Buffer).length
    if (length > maxBody) throw new HttpError(413, `a request has at most ${maxBody} bytes`)
    parts.push(part as Buffer)
  }
  return Buffer.concat(parts).toString('utf8')
}
