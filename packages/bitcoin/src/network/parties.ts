import { toHex } from '@quorate/protocol-api'
import type { BlockEntry } from '@quorate/protocols/nakamoto'
import { addressOf } from '../keys/address.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import { scriptHashOf } from '../node/script-hash.ts'
import { nameIn } from './miner-name.ts'
import type { Party } from './network-status.ts'

export function partyOf({ history }: RegtestNode, scriptPubKey: Uint8Array): Party {
  const reward = history.ofScript(scriptHashOf(scriptPubKey)).find(({ position }) => position === 0)
  return {
    address: addressText(scriptPubKey),
    name: reward && nameIn(reward.transaction, reward.block.height),
  }
}

export function minerOf({ machine }: RegtestNode, entry: BlockEntry): Party | undefined {
  const coinbase = entry.height > 0 ? machine.bodyOf(entry)?.transactions[0] : undefined
  const reward = coinbase?.outputs[0]
  if (coinbase === undefined || reward === undefined) return undefined
  return { address: addressText(reward.lockingScript), name: nameIn(coinbase, entry.height) }
}

function addressText(scriptPubKey: Uint8Array): string {
  return addressOf(scriptPubKey, 'regtest') ?? toHex(scriptPubKey)
}
