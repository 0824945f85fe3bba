import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import type { MistakeOf } from '../catalog.ts'
import { feedClient } from '../feed/client.ts'
import type { RealServer } from './real-server.ts'
import type { Launch, Scenario } from './scenario.ts'
import { writeInTwoParts } from './write-in-two-parts.ts'

type Client = ReturnType<typeof feedClient>

export const feedScenarios: Record<MistakeOf<'feed'>, Scenario> = {
  async 'partial-line'(launch) {
    const { primary, client } = await launchFeed(launch)
    const line = Buffer.from('{"type":"publish","id":1,"text":"a"}\n')
    await writeInTwoParts(primary.port, line, 10)
    return primary.crash() ?? checkFollower(client, ['a'])
  },

  async 'no-error-listener'(launch) {
    const primary = await launch('feed/primary.ts')
    const socket = connect(primary.port, '127.0.0.1')
    await sleep(300)
    socket.resetAndDestroy()
    await sleep(1000)
    return primary.crash()
  },

  async 'reconnect-on-end'(launch) {
    const { primary, client } = await launchFeed(launch)
    await primary.kill()
    await sleep(1000)
    await primary.start()
    await client.publish({ text: 'a' })
    return checkFollower(client, ['a'])
  },

  /** Imitates a power loss of the primary, by a proxy that does not tell the follower that the connection closed. */
  async 'no-heartbeat'(launch) {
    const primary = await launch('feed/primary.ts')
    const proxy = await startSilentProxy(primary)
    const { port } = proxy.address() as AddressInfo
    const follower = await launch('feed/follower.ts', { PRIMARY_PORT: `${port}` })
    await sleep(300)
    await primary.kill()
    await primary.start()
    const client = feedClient(primary.port, follower.port)
    await client.publish({ text: 'a' })
    return checkFollower(client, ['a']).finally(() => proxy.close())
  },

  /** Restarts the follower while a client publishes. The race is not lost every time. */
  async 'backlog-race'(launch) {
    const { follower, client } = await launchFeed(launch)
    const texts: string[] = []
    for (let round = 0; round < 10; round++) {
      await follower.kill()
      let isStarted = false
      void follower.start().then(() => (isStarted = true))
      while (!isStarted) {
        const text = `message ${texts.length}`
        texts.push(text)
        await client.publish({ text })
      }
      const wrong = await checkFollower(client, texts)
      if (wrong) return wrong
    }
    return undefined
  },
}

async function launchFeed(launch: Launch) {
  const primary = await launch('feed/primary.ts')
  const follower = await launch('feed/follower.ts', { PRIMARY_PORT: `${primary.port}` })
  return { primary, follower, client: feedClient(primary.port, follower.port) }
}

async function startSilentProxy({ port }: RealServer) {
  const proxy = createServer((downstream) => {
    const upstream = connect(port, '127.0.0.1')
    downstream.pipe(upstream).pipe(downstream, { end: false })
    for (const socket of [upstream, downstream]) socket.on('error', () => socket.destroy())
    downstream.unref()
  }).listen(0, '127.0.0.1')
  await once(proxy, 'listening')
  return proxy
}

/** Gives the follower 8 s to catch up. */
async function checkFollower(client: Client, expected: readonly string[]) {
  let texts: string[] = []
  for (let attempt = 0; attempt < 40; attempt++) {
    await sleep(200)
    texts = await client.read()
    if (texts.join() === expected.join()) return undefined
  }
  return `the follower has ${texts.length} texts instead of ${expected.length}`
}
