/** What the sample nodes share: Maelstrom's protocol on standard input and output, and the choice of a bug. */
import { createInterface } from 'node:readline'

interface Body {
  readonly type: string
  readonly msg_id?: number
  readonly in_reply_to?: number
  readonly code?: number
  readonly text?: string
}

/** Returns the fields of the reply, if it has any. */
type Handler<Request> = (request: Request, sender: string) => unknown

export const codes = {
  timeout: 0,
  unavailable: 11,
  crash: 13,
  abort: 14,
  noSuchKey: 20,
  mismatch: 22,
}

/** An error reply. `call` throws it, and so may a handler. */
export class RpcError extends Error {
  readonly code: number

  constructor(code: number, text: string) {
    super(text)
    this.code = code
  }
}

export const cluster = { self: '', nodes: [] as string[], peers: [] as string[] }

const callTimeoutMs = 500
const handlers = new Map<string, Handler<never>>()
const calls = new Map<number, (reply: Body) => void>()
let latestId = 0

/** The bug that the program's argument names. Without an argument, the node is correct. */
export function plantedBug<const Name extends string>(...names: Name[]): Name | undefined {
  const name = process.argv[2] as Name | undefined
  if (name === undefined || names.includes(name)) return name
  throw new Error(`there is no bug ${name}: choose from ${names.join(', ')}`)
}

export function on<Request>(type: string, handler: Handler<Request>): void {
  handlers.set(type, handler)
}

/** Sends a message that needs no reply. */
export function send(dest: string, body: object): void {
  console.log(JSON.stringify({ src: cluster.self, dest, body }))
}

/** Sends a request, and returns the fields of its reply. */
export function call<Reply extends object>(dest: string, request: object): Promise<Reply> {
  const id = ++latestId
  return new Promise((resolve, reject) => {
    const finish = ({ type, in_reply_to: _, ...fields }: Body) => {
      clearTimeout(timer)
      calls.delete(id)
      if (type === 'error') reject(new RpcError(fields.code ?? codes.crash, fields.text ?? ''))
      else resolve(fields as Reply)
    }
    const timeout = { type: 'error', code: codes.timeout, text: `${dest} did not reply` }
    const timer = setTimeout(() => finish(timeout), callTimeoutMs)
    calls.set(id, finish)
    send(dest, { ...request, msg_id: id })
  })
}

/** Repeats a request until it is answered. The receiver must tolerate duplicates. */
export async function deliver(dest: string, request: object): Promise<void> {
  for (;;) {
    try {
      await call(dest, request)
      return
    } catch (error) {
      if (!hasCode(error, codes.timeout)) throw error
    }
  }
}

export function hasCode(error: unknown, code: number): boolean {
  return error instanceof RpcError && error.code === code
}

async function handle(sender: string, request: Body): Promise<void> {
  let reply: object
  try {
    const handler = handlers.get(request.type)
    if (!handler) throw new Error(`there is no handler for ${request.type}`)
    reply = { ...((await handler(request as never, sender)) as object), type: `${request.type}_ok` }
  } catch (error) {
    if (!(error instanceof RpcError)) throw error
    reply = { type: 'error', code: error.code, text: error.message }
  }
  if (request.msg_id !== undefined) send(sender, { ...reply, in_reply_to: request.msg_id })
}

on<{ node_id: string; node_ids: string[] }>('init', ({ node_id, node_ids }) => {
  cluster.self = node_id
  cluster.nodes = node_ids
  cluster.peers = node_ids.filter((id) => id !== node_id)
})

createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, body } = JSON.parse(line) as { src: string; body: Body }
  if (body.in_reply_to === undefined) void handle(src, body)
  else calls.get(body.in_reply_to)?.(body)
})
