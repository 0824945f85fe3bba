import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'

export const deterministic = {
  async 'a BroadcastChannel reaches the other channels of its name'() {
    const channels = ['room', 'room', 'other'].map((name) => new BroadcastChannel(name))
    const received = []
    for (const [index, channel] of channels.entries())
      channel.onmessage = ({ data }) => received.push([index, channel.name, data])
    await sleep(1)
    channels[0].postMessage('hello')
    await once(channels[1], 'message')
    for (const channel of channels) channel.close()
    return received
  },

  async 'a transferred port waits for a timer, and closes with its peer'() {
    const { port1, port2 } = new MessageChannel()
    const moved = structuredClone(port1, { transfer: [port1] })
    setTimeout(() => port2.postMessage('late'), 1)
    const [message] = await once(moved, 'message')
    const hadRef = moved.on('message', () => {}).hasRef()
    port2.close()
    await once(moved, 'close')
    return [message, hadRef, moved.hasRef()]
  },

  'a scheduler posts to itself until some time has passed': () =>
    new Promise((resolve) => {
      const { port1, port2 } = new MessageChannel()
      const endMs = performance.now() + 3
      port1.on('message', () => {
        if (performance.now() < endMs) port2.postMessage(0)
        else resolve(port1.close())
      })
      port2.postMessage(0)
    }),
}
