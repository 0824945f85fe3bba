// Calls from the client's host to the agents, as lines of JSON. HTTP would cost more than the replicas do.
import { connect, createServer, type Socket } from 'node:net'
import { createInterface } from 'node:readline'

type Methods<Service> = { [Name in keyof Service]: (argument: never) => unknown }

interface Call {
  readonly id: number
  readonly method: string
  readonly argument: unknown
}

interface Reply {
  readonly id: number
  readonly result?: unknown
  readonly error?: { readonly name: string; readonly message: string }
}

function onEachMessage<Message>(socket: Socket, handle: (message: Message) => void): void {
  // A caller learns of a broken connection from its `close` event.
  socket.on('error', () => {})
  createInterface(socket)
    .on('line', (line) => handle(JSON.parse(line)))
    .on('error', () => {})
}

function send(socket: Socket, message: Call | Reply): void {
  socket.write(`${JSON.stringify(message)}\n`)
}

export function serve<Service extends Methods<Service>>(service: Service, port: number): void {
  const answer = async (socket: Socket, { id, method, argument }: Call) => {
    try {
      send(socket, { id, result: await service[method as keyof Service](argument as never) })
    } catch (error) {
      const { name, message } = error as Error
      send(socket, { id, error: { name, message } })
    }
  }
  createServer((socket) => onEachMessage<Call>(socket, (call) => void answer(socket, call))).listen(
    port,
    '127.0.0.1',
  )
}

/** Calls the methods of the service on one port. */
export class Caller<Service extends Methods<Service>> {
  readonly #port: number
  readonly #pending = new Map<number, (reply: Reply) => void>()
  #socket: Socket | undefined
  #lastId = 0

  constructor(port: number) {
    this.#port = port
  }

  /** @throws Error with the name and the message of the one that the method threw, or if no reply came */
  async call<Name extends keyof Service & string>(
    method: Name,
    argument: Parameters<Service[Name]>[0],
    timeoutMs: number,
  ): Promise<Awaited<ReturnType<Service[Name]>>> {
    this.#socket ??= this.#connect()
    const socket = this.#socket
    const id = ++this.#lastId
    // After a partition, a new connection works sooner than one that has backed off.
    const timer = setTimeout(() => socket.destroy(), timeoutMs)
    const { result, error } = await new Promise<Reply>((resolve) => {
      this.#pending.set(id, resolve)
      send(socket, { id, method, argument })
    })
    clearTimeout(timer)
    this.#pending.delete(id)
    if (error) throw Object.assign(new Error(), error)
    return result as Awaited<ReturnType<Service[Name]>>
  }

  #connect(): Socket {
    const socket = connect(this.#port, '127.0.0.1')
    onEachMessage<Reply>(socket, (reply) => this.#pending.get(reply.id)?.(reply))
    return socket.on('close', () => {
      this.#socket = undefined
      for (const [id, resolve] of this.#pending)
        resolve({ id, error: { name: 'Error', message: 'the agent did not reply' } })
    })
  }
}
