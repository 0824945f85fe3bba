import {
  instructionsOf,
  isAnchor,
  isPayToScriptHash,
  isPushOnly,
  op,
  witnessProgramOf,
} from '@quorate/bitcoin-rules/script'

/** The form of a scriptPubKey, by Bitcoin Core's names. */
export type ScriptKind =
  | 'nonstandard'
  | 'anchor'
  | 'pubkey'
  | 'pubkeyhash'
  | 'scripthash'
  | 'multisig'
  | 'nulldata'
  | 'witness_v0_keyhash'
  | 'witness_v0_scripthash'
  | 'witness_v1_taproot'
  | 'witness_unknown'

const maxPushBytes = 520
const maxMultisigKeys = 20

export function scriptKind(script: Uint8Array): ScriptKind {
  if (isPayToScriptHash(script)) return 'scripthash'
  const witness = witnessProgramOf(script)
  if (witness !== undefined) {
    const { version, program } = witness
    if (version === 0 && program.length === 20) return 'witness_v0_keyhash'
    if (version === 0 && program.length === 32) return 'witness_v0_scripthash'
    if (version === 0) return 'nonstandard'
    if (version === 1 && program.length === 32) return 'witness_v1_taproot'
    return isAnchor(witness) ? 'anchor' : 'witness_unknown'
  }
  if (script[0] === op.RETURN && isPushOnly(script.subarray(1))) return 'nulldata'
  return keyedKind(script)
}

/** Whether a script consists of whole, defined instructions, and pushes nothing that is too large. */
export function hasValidOps(script: Uint8Array): boolean {
  let length = 0
  for (const { opcode, data, end } of instructionsOf(script)) {
    if (opcode > op.NOP10 || end - data > maxPushBytes) return false
    length = end
  }
  return length === script.length
}

function keyedKind(script: Uint8Array): ScriptKind {
  const parts = [...instructionsOf(script)]
  const codes = parts.map(({ opcode }) => opcode)
  const lengths = parts.map(({ data, end }) => end - data)
  const last = codes.at(-1)
  if (codes.length === 2 && isKeyLength(lengths[0]) && last === op.CHECKSIG) return 'pubkey'
  const hashForm = [op.DUP, op.HASH160, 20, op.EQUALVERIFY, op.CHECKSIG]
  if (codes.length === 5 && hashForm.every((code, i) => codes[i] === code)) return 'pubkeyhash'
  return multisigOf(script) ? 'multisig' : 'nonstandard'
}

/** The keys of a bare multisig script, and how many of them must sign. */
export function multisigOf(
  script: Uint8Array,
): { needed: number; publicKeys: Uint8Array[] } | undefined {
  const parts = [...instructionsOf(script)]
  const publicKeys = parts.slice(1, -2).map(({ data, end }) => script.subarray(data, end))
  const [needed = 0, count = 0] = [parts[0], parts.at(-2)].map((part) => {
    if (part === undefined) return 0
    if (part.opcode >= op[1] && part.opcode <= op[16]) return part.opcode - op[1] + 1
    // 17 to 20 have no opcode, and are pushed as one byte.
    const pushed = part.opcode === 1 ? (script[part.data] as number) : 0
    return pushed > 16 && pushed <= maxMultisigKeys ? pushed : 0
  })
  const isMultisig =
    parts.at(-1)?.opcode === op.CHECKMULTISIG &&
    count === publicKeys.length &&
    publicKeys.every(({ length }) => isKeyLength(length))
  return isMultisig && needed >= 1 && needed <= count ? { needed, publicKeys } : undefined
}

function isKeyLength(length: number | undefined): boolean {
  return length === 33 || length === 65
}
