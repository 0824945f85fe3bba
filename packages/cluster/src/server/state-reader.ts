import type { ChainStateAccess, StateAtBlock } from '@quorate/protocol-api/contract/chain-state'
import type { ProcessHost } from '../host/process-host.ts'
import { CallError, codes } from '../wire/method.ts'
import { readStateRequest, readStateResponse } from '../wire/state-messages.ts'

const maxPageCharacters = 100_000

/** Serves `readStateMethod`. @throws CallError */
export async function readState(
  host: ProcessHost,
  access: ChainStateAccess,
  request: Uint8Array,
): Promise<Uint8Array> {
  const { key, isPrefix, readsFinal, blockId, firstKey } = readStateRequest.decode(request)
  const { protocol, outputs, node, self } = host
  if (readsFinal && protocol.finality === 'none')
    throw new CallError(
      codes.failedPrecondition,
      `no block of ${protocol.name} is ever final: read at the head instead`,
    )
  const chain = protocol.chainOf?.(node) ?? []
  const finalHeight = outputs.finalised?.height ?? 0
  const id =
    blockId || ((readsFinal ? (outputs.finalised?.id ?? chain[0]) : chain.at(-1)) as string)
  const state = access.stateAfter(node, id)
  if (!state)
    throw new CallError(codes.unavailable, `node ${self} does not have the block of the first page`)
  const json = state.get(key)
  const page = isPrefix
    ? pageOf(state, key, firstKey || key)
    : { entries: json === undefined ? [] : [{ key, json }] }
  const { block } = state
  const isFinal = block.height <= finalHeight && chain[block.height] === id
  // The hash of a final state must be on disk before a client sees that state.
  if (isFinal) await host.untilDurable()
  return readStateResponse.encode({ node: self, block, isFinal, ...page })
}

function pageOf(state: StateAtBlock, prefix: string, firstKey: string) {
  const entries: { key: string; json: string }[] = []
  let characters = 0
  for (const [key, json] of state.entriesFrom(firstKey)) {
    if (!key.startsWith(prefix)) break
    if (characters >= maxPageCharacters) return { entries, nextKey: key }
    entries.push({ key, json })
    characters += key.length + json.length
  }
  return { entries }
}
