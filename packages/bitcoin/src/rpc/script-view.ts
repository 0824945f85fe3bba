import { witnessProgramOf } from '@quorate/core/bitcoin-rules/script'
import { toHex } from '@quorate/core/model'
import { withChecksum } from '../descriptors/checksum.ts'
import { addressOf } from '../keys/address.ts'
import { scriptKind } from '../keys/script-kind.ts'
import { scriptText } from './script-text.ts'

/** A scriptPubKey as Bitcoin Core shows it under `scriptPubKey`. */
export function scriptView(scriptPubKey: Uint8Array): object {
  const address = addressOf(scriptPubKey, 'regtest')
  const hex = toHex(scriptPubKey)
  return {
    asm: scriptText(scriptPubKey),
    desc: withChecksum(address === undefined ? `raw(${hex})` : `addr(${address})`),
    hex,
    address,
    type: scriptKind(scriptPubKey),
  }
}

/** The address of a scriptPubKey as `validateaddress` shows it. */
export function addressView(scriptPubKey: Uint8Array) {
  const witness = witnessProgramOf(scriptPubKey)
  return {
    address: addressOf(scriptPubKey, 'regtest'),
    scriptPubKey: toHex(scriptPubKey),
    isscript: /scripthash|taproot|anchor/.test(scriptKind(scriptPubKey)),
    iswitness: witness !== undefined,
    ...(witness && { witness_version: witness.version, witness_program: toHex(witness.program) }),
  }
}
