import { secp256k1 } from '@noble/curves/secp256k1.js'
import { op, witnessProgramOf } from '@quorate/bitcoin-rules/script'
import { fromHex, toHex } from '@quorate/protocol-api'
import { withChecksum } from '../descriptors/checksum.ts'
import { addressOf } from '../keys/address.ts'
import { scriptKind } from '../keys/script-kind.ts'
import { dataIn } from '../keys/spending-conditions.ts'
import { scriptText } from './script-text.ts'

/** A scriptPubKey as Bitcoin Core shows it under `scriptPubKey`. */
export function scriptView(scriptPubKey: Uint8Array): object {
  const address = addressOf(scriptPubKey, 'regtest')
  const hex = toHex(scriptPubKey)
  return {
    asm: scriptText(scriptPubKey),
    desc: withChecksum(
      keyDescriptorOf(scriptPubKey) ?? (address ? `addr(${address})` : `raw(${hex})`),
    ),
    hex,
    address,
    type: scriptKind(scriptPubKey),
  }
}

/** The descriptor of a script that shows its keys, if they are valid. */
function keyDescriptorOf(script: Uint8Array): string | undefined {
  const kind = scriptKind(script)
  if (kind !== 'pubkey' && kind !== 'multisig' && kind !== 'witness_v1_taproot') return undefined
  const keys = dataIn(script)
  const listed = keys.map((key) => toHex(key)).join()
  if (kind === 'witness_v1_taproot')
    return secp256k1.utils.isValidPublicKey(fromHex(`02${listed}`)) ? `rawtr(${listed})` : undefined
  if (!keys.every((key) => secp256k1.utils.isValidPublicKey(key))) return undefined
  return kind === 'pubkey'
    ? `pk(${listed})`
    : `multi(${(script[0] as number) - op[1] + 1},${listed})`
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
