import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { pipeline } from 'node:stream/promises'

/**
 * Starts a proxy for Redis that holds back the first command that matches, together with the rest of its connection,
 * until `release` is called. The proxy does not keep the process alive.
 */
export async function delayCommand(redisPort: number, pattern: RegExp) {
  const gate = new EventTarget()
  const held = once(gate, 'held')
  const released = once(gate, 'released')
  let hasMatched = false
  async function* delay(chunks: AsyncIterable<Buffer>) {
    for await (const chunk of chunks) {
      if (!hasMatched && pattern.test(chunk.toString())) {
        hasMatched = true
        gate.dispatchEvent(new Event('held'))
        await released
      }
      yield chunk
    }
  }
  const proxy = createServer((client) => {
    const redis = connect(redisPort, '127.0.0.1')
    // A scenario ends by killing both sides.
    pipeline(client, delay, redis).catch(() => client.destroy())
    redis.pipe(client)
  })
  await once(proxy.listen(0, '127.0.0.1').unref(), 'listening')
  return {
    port: (proxy.address() as AddressInfo).port,
    held,
    release: () => void gate.dispatchEvent(new Event('released')),
  }
}
