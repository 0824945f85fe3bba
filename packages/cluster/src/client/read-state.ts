import { readStateMethod, readStateRequest, readStateResponse } from '../wire/state-messages.ts'
import type { Channel } from './channel.ts'

/** The options of `readState`. */
export interface ReadStateOptions {
  /** Whether to read all keys that begin with the given key. The empty prefix reads the whole state. */
  readonly prefix?: boolean | undefined
  /** Whether to read at the node's last final block, instead of at its head. */
  readonly final?: boolean | undefined
}

/** A part of a chain's state, as one node had it after one block. */
export interface StateReading {
  /** The node that answered. */
  readonly node: number
  readonly block: { readonly id: string; readonly height: number }
  /** Whether the block is final. Until the block is final, a reorg may undo it. */
  readonly isFinal: boolean
  /** The entries that were found, in the order of their keys. */
  readonly entries: readonly { readonly key: string; readonly value: unknown }[]
}

/** All pages are read at the block of the first. @throws RefusedError or BadRequestError */
export async function readState(
  channel: Channel,
  key: string,
  { prefix: isPrefix = false, final: readsFinal = false }: ReadStateOptions,
): Promise<StateReading> {
  const entries: StateReading['entries'][number][] = []
  for (let next = {}; ; ) {
    const page = readStateResponse.decode(
      await channel.call({
        method: readStateMethod,
        request: readStateRequest.encode({ key, isPrefix, readsFinal, ...next }),
        effect: 'read',
        isLocal: true,
        what: `get ${key}`,
      }),
    )
    for (const entry of page.entries)
      entries.push({ key: entry.key, value: JSON.parse(entry.json) })
    const block = page.block as StateReading['block']
    if (page.nextKey === '') return { node: page.node, block, isFinal: page.isFinal, entries }
    next = { blockId: block.id, firstKey: page.nextKey }
  }
}
