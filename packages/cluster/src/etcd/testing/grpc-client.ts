import {
  type ClientHttp2Session,
  connect,
  constants,
  type IncomingHttpHeaders,
  type OutgoingHttpHeaders,
} from 'node:http2'
import { CallError, codes } from '../../wire/method.ts'

/** A message with gRPC's length prefix. */
export function framed(message: Uint8Array): Buffer {
  const frame = Buffer.allocUnsafe(5 + message.length).fill(0, 0, 1)
  frame.writeUInt32BE(message.length, 1)
  frame.set(message, 5)
  return frame
}

/** A minimal gRPC client: one connection, raw bytes, and no retries. */
export class GrpcClient {
  readonly session: ClientHttp2Session

  constructor(url: string) {
    this.session = connect(url, { maxSessionMemory: 500 }).on('error', () => {})
  }

  request(path: string, metadata: OutgoingHttpHeaders = {}) {
    return this.session
      .request({
        ':method': 'POST',
        ':path': path,
        'content-type': 'application/grpc',
        te: 'trailers',
        ...metadata,
      })
      .on('error', () => {})
  }

  /** `ended` resolves to the error of the call, if it has one. */
  open(path: string, take: (message: Buffer) => void, metadata?: OutgoingHttpHeaders) {
    const stream = this.request(path, metadata)
    let held: Buffer = Buffer.alloc(0)
    let status: IncomingHttpHeaders = {}
    const note = (headers: IncomingHttpHeaders) => {
      status = headers
    }
    stream
      .on('response', note)
      .on('trailers', note)
      .on('data', (piece: Buffer) => {
        held = held.length === 0 ? piece : Buffer.concat([held, piece])
        while (held.length >= 5 && held.length >= 5 + held.readUInt32BE(1)) {
          const end = 5 + held.readUInt32BE(1)
          take(held.subarray(5, end))
          held = held.subarray(end)
        }
      })
    const ended = new Promise((resolve) => stream.on('end', resolve).on('close', resolve)).then(
      () => {
        const {
          'grpc-status': code = codes.unavailable,
          'grpc-message': text = stream.rstCode === constants.NGHTTP2_REFUSED_STREAM
            ? 'never sent'
            : 'no status',
        } = status
        return code === '0'
          ? undefined
          : new CallError(Number(code), decodeURIComponent(String(text)))
      },
    )
    return { stream, ended, send: (message: Uint8Array) => stream.write(framed(message)) }
  }

  /** @throws CallError */
  async call(path: string, request: Uint8Array, metadata?: OutgoingHttpHeaders): Promise<Buffer> {
    const responses: Buffer[] = []
    const { stream, ended } = this.open(path, (response) => responses.push(response), metadata)
    stream.end(framed(request))
    const error = await ended
    if (error) throw error
    return responses[0] as Buffer
  }

  close(): void {
    this.session.destroy()
  }
}
