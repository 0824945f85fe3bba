import { witnessProgramOf } from '@quorate/core/bitcoin-rules/script'
import { toHex } from '@quorate/core/model'
import { withChecksum } from '../descriptors/checksum.ts'
import { addressOf } from '../keys/address.ts'
import { scriptKind } from '../keys/script-kind.ts'
import { scriptText } from './script-text.ts'

/** A locking script as Bitcoin Core shows it under `scriptPubKey`. */
export function scriptView(lockingScript: Uint8Array): object {
  const address = addressOf(lockingScript, 'regtest')
  const hex = toHex(lockingScript)
  return {
    asm: scriptText(lockingScript),
    desc: withChecksum(address === undefined ? `raw(${hex})` : `addr(${address})`),
    hex,
    address,
    type: scriptKind(lockingScript),
  }
}

/** The address of a locking script as `validateaddress` shows it. */
export function addressView(lockingScript: Uint8Array) {
  const witness = witnessProgramOf(lockingScript)
  return {
    address: addressOf(lockingScript, 'regtest'),
    scriptPubKey: toHex(lockingScript),
    isscript: /scripthash|taproot|anchor/.test(scriptKind(lockingScript)),
    iswitness: witness !== undefined,
    ...(witness && { witness_version: witness.version, witness_program: toHex(witness.program) }),
  }
}
