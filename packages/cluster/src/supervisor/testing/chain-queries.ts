import { setTimeout as sleep } from 'node:timers/promises'
import type { Client } from '../../client/client.ts'

/** The height of the highest head among the client's endpoints. */
export async function maxHeightOf(client: Client): Promise<number> {
  const heights = (await client.status()).map((status) => {
    if (status.error !== undefined) throw new Error(`${status.endpoint}: ${status.error}`)
    return status.chain?.head?.height ?? 0
  })
  return Math.max(...heights)
}

/** Waits until these endpoints have a block at this height, and returns its id on each. */
export async function blocksAt(
  client: Client,
  endpoints: readonly string[],
  height: number,
): Promise<string[]> {
  for (;;) {
    const asked = endpoints.map((endpoint) => client.blockIdsAt(endpoint, [height]))
    const blocks = (await Promise.all(asked)).map((ids) => ids.get(height))
    if (blocks.every((block) => block !== undefined)) return blocks
    await sleep(50)
  }
}
