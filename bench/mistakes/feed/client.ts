import { connect, type Socket } from 'node:net'
import { onMessage, send } from './json-lines.ts'

const requestTimeoutMs = 3000

export function feedClient(primaryPort: number, followerPort: number) {
  const callPrimary = createCaller<number>(primaryPort)
  const callFollower = createCaller<string[]>(followerPort)
  return {
    /** Returns the text's position in the feed. */
    publish: ({ text }: { text: string }) => callPrimary({ type: 'publish', text }),
    read: () => callFollower({ type: 'read' }),
  }
}

/** The calls share one connection. If that connection breaks, the next call opens another. */
function createCaller<Result>(port: number) {
  const pending = new Map<number, (result: Result) => void>()
  let current: Socket | undefined
  let lastId = 0

  function open(): Socket {
    const socket = connect(port, '127.0.0.1').setMaxListeners(0).unref()
    socket.on('error', () => socket.destroy())
    onMessage<{ id: number; result: Result }>(socket, ({ id, result }) => pending.get(id)?.(result))
    return socket
  }

  return async (request: object): Promise<Result> => {
    if (current === undefined || current.destroyed) current = open()
    const socket = current
    const id = ++lastId
    const timer = setTimeout(() => socket.destroy(), requestTimeoutMs)
    let onClose = () => {}
    try {
      return await new Promise((resolve, reject) => {
        onClose = () => reject(new Error(`the connection to port ${port} closed`))
        socket.on('close', onClose)
        pending.set(id, resolve)
        send(socket, { ...request, id })
      })
    } finally {
      clearTimeout(timer)
      socket.off('close', onClose)
      pending.delete(id)
    }
  }
}
