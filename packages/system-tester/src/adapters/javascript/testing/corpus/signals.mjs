import { once } from 'node:events'
import net from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { host, outcomeOf, record, textUntil } from '../recording.mjs'

/** Resolves when the peer's process has accepted the connection. */
async function connect(log, { port }, options = {}) {
  const socket = net.connect({ port, host, ...options })
  const closed = record(log.client, socket)
  await once(socket, 'data')
  return { socket, closed }
}

export const withPeer = {
  async 'a kill ends an idle connection, and new connections are refused'(log, startPeer) {
    const peer = await startPeer('echo')
    const { closed } = await connect(log, peer)
    await peer.kill()
    await closed
    await record(log.client, net.connect(peer.port, host))
  },

  async 'a kill resets a connection with unread data'(log, startPeer) {
    const peer = await startPeer('neverReads')
    const { socket, closed } = await connect(log, peer)
    await new Promise((resolve) => socket.write('unread', resolve))
    // Over loopback the data has arrived by now, but under Quorate it is still on its way.
    await sleep(50)
    await peer.kill()
    await closed
  },

  async 'writes to a killed process fail'(log, startPeer) {
    const peer = await startPeer('echo')
    const { socket, closed } = await connect(log, peer, { allowHalfOpen: true })
    await Promise.all([once(socket, 'end'), peer.kill()])
    const timer = setInterval(() => socket.write('more'), 2)
    await closed
    clearInterval(timer)
  },

  async 'a kill cuts a response short'(log, startPeer) {
    const peer = await startPeer('unfinishedResponse')
    const response = await fetch(`http://${host}:${peer.port}`)
    const [outcome] = await Promise.all([outcomeOf(response.text()), peer.kill()])
    log.client(outcome)
  },

  async 'a stopped process accepts connections, and answers when it continues'(log, startPeer) {
    const peer = await startPeer('echo')
    let socket
    await peer.whileStopped(async () => {
      socket = net.connect(peer.port, host)
      await once(socket, 'connect')
      socket.write('one ')
      socket.write('two')
      await once(socket.resume().setTimeout(20), 'timeout')
      log.client(`read ${socket.bytesRead} bytes`)
    })
    log.client(await textUntil(socket, 'two'))
    socket.destroy()
  },

  async 'a kill resets the connections that a stopped process has not accepted'(log, startPeer) {
    const peer = await startPeer('echo')
    await peer.whileStopped(async () => {
      const socket = net.connect(peer.port, host)
      const closed = record(log.client, socket.resume())
      await once(socket, 'connect')
      await sleep(50)
      await peer.kill()
      await closed
    })
  },
}
