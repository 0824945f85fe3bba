import {
  isPayToScriptHash,
  payToPublicKeyHash,
  payToScriptHash,
  payToWitnessProgram,
  publicKeyHashOf,
  witnessProgramOf,
} from '@quorate/bitcoin-rules/script'
import { type Bech32Decoded, bech32, bech32m } from '@scure/base'
import { decodeBase58Check, encodeBase58Check } from './base58.ts'
import { mainnetPrefixes, prefixes, type TestNetwork, witnessPrefixes } from './test-network.ts'

const codecs = { bech32, bech32m }
type Variant = keyof typeof codecs
/** The limit of BIP173. */
const maxBech32Length = 90

/** The text is not a valid address for the network. The message says why. */
export class AddressError extends Error {
  override readonly name = 'AddressError'
}

/** The address of a scriptPubKey; undefined if its form has none. */
export function addressOf(scriptPubKey: Uint8Array, network: TestNetwork): string | undefined {
  const keyHash = publicKeyHashOf(scriptPubKey)
  if (keyHash !== undefined) return encodeBase58Check(Uint8Array.of(prefixes.keyHash, ...keyHash))
  if (isPayToScriptHash(scriptPubKey)) {
    const scriptHash = scriptPubKey.subarray(2, 22)
    return encodeBase58Check(Uint8Array.of(prefixes.scriptHash, ...scriptHash))
  }
  const witness = witnessProgramOf(scriptPubKey)
  if (witness === undefined || !isKnownLength(witness.version, witness.program)) return undefined
  const codec = codecs[variantOf(witness.version)]
  return codec.encode(witnessPrefixes[network], [
    witness.version,
    ...codec.toWords(witness.program),
  ])
}

/**
 * The scriptPubKey of an address.
 * @throws AddressError if it is not a valid address for this network
 */
export function scriptOfAddress(address: string, network: TestNetwork): Uint8Array {
  for (const variant of ['bech32', 'bech32m'] as const) {
    const decoded = codecs[variant].decodeUnsafe(address, maxBech32Length)
    if (decoded) return scriptOfBech32(variant, decoded, network)
  }
  const payload = decodeBase58Check(address)
  if (payload === undefined) {
    throw new AddressError('the address is mistyped: its checksum is wrong')
  }
  const [prefix] = payload
  const hash = payload.subarray(1)
  if (hash.length === 20) {
    if (prefix === prefixes.keyHash) return payToPublicKeyHash(hash)
    if (prefix === prefixes.scriptHash) return payToScriptHash(hash)
    if (prefix === mainnetPrefixes.keyHash || prefix === mainnetPrefixes.scriptHash) refuseMainnet()
  }
  throw new AddressError('this is not an address of a Bitcoin test network')
}

function scriptOfBech32(
  variant: Variant,
  { prefix, words }: Bech32Decoded,
  network: TestNetwork,
): Uint8Array {
  if (prefix === mainnetPrefixes.witness) refuseMainnet()
  const expected = witnessPrefixes[network]
  if (prefix !== expected) {
    throw new AddressError(`addresses of ${network} begin with ${expected}1, not with ${prefix}1`)
  }
  const [version, ...rest] = words
  if (version === undefined || version > 16) throw new AddressError('the address has no version')
  if (variant !== variantOf(version)) {
    throw new AddressError(
      `the checksum is that of ${variant}, which version ${version} does not use`,
    )
  }
  const program = bech32.fromWordsUnsafe(rest)
  if (!program || !isKnownLength(version, program)) {
    throw new AddressError('the address has a wrong length')
  }
  return payToWitnessProgram({ version, program })
}

/** Witness version 0 uses bech32 (BIP173), and later versions use bech32m (BIP350). */
function variantOf(version: number): Variant {
  return version === 0 ? 'bech32' : 'bech32m'
}

/** Version 0 has programs of two lengths (BIP141); others may have 2 to 40 bytes. */
function isKnownLength(version: number, { length }: Uint8Array): boolean {
  return version === 0 ? length === 20 || length === 32 : length >= 2 && length <= 40
}

function refuseMainnet(): never {
  throw new AddressError(
    "this is an address of Bitcoin's main network, where coins are worth money: only test networks are served here",
  )
}
