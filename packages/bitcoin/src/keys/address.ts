import {
  isPayToScriptHash,
  payToPublicKeyHash,
  payToScriptHash,
  payToWitnessProgram,
  publicKeyHashOf,
  witnessProgramOf,
} from '@quorate/core/bitcoin-rules/script'
import { decodeBase58Check, encodeBase58Check } from './base58.ts'
import { type Bech32Text, decodeBech32, encodeBech32, fromFiveBits, toFiveBits } from './bech32.ts'
import { mainnetPrefixes, prefixes, type TestNetwork, witnessPrefixes } from './test-network.ts'

/** A text is no address of the network. The message says why, in one line. */
export class AddressError extends Error {
  override readonly name = 'AddressError'
}

/** The address of a locking script; undefined if its form has none. */
export function addressOf(lockingScript: Uint8Array, network: TestNetwork): string | undefined {
  const keyHash = publicKeyHashOf(lockingScript)
  if (keyHash !== undefined) return encodeBase58Check(Uint8Array.of(prefixes.keyHash, ...keyHash))
  if (isPayToScriptHash(lockingScript)) {
    const scriptHash = lockingScript.subarray(2, 22)
    return encodeBase58Check(Uint8Array.of(prefixes.scriptHash, ...scriptHash))
  }
  const witness = witnessProgramOf(lockingScript)
  if (witness === undefined || !isKnownLength(witness.version, witness.program)) return undefined
  return encodeBech32({
    variant: witness.version === 0 ? 'bech32' : 'bech32m',
    prefix: witnessPrefixes[network],
    values: [witness.version, ...toFiveBits(witness.program)],
  })
}

/**
 * The locking script of an address.
 * @throws AddressError if it is none of this network
 */
export function scriptOfAddress(address: string, network: TestNetwork): Uint8Array {
  const bech32 = decodeBech32(address)
  if (bech32 !== undefined) return scriptOfBech32(bech32, network)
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
  throw new AddressError('this is no address of a test network of Bitcoin')
}

function scriptOfBech32({ variant, prefix, values }: Bech32Text, network: TestNetwork): Uint8Array {
  if (prefix === mainnetPrefixes.witness) refuseMainnet()
  const expected = witnessPrefixes[network]
  if (prefix !== expected) {
    throw new AddressError(`addresses of ${network} begin with ${expected}1, not with ${prefix}1`)
  }
  const [version, ...rest] = values
  if (version === undefined || version > 16) throw new AddressError('the address has no version')
  if (variant !== (version === 0 ? 'bech32' : 'bech32m')) {
    throw new AddressError(
      `the checksum is that of ${variant}, which version ${version} does not use`,
    )
  }
  const program = fromFiveBits(rest)
  if (program === undefined || !isKnownLength(version, program)) {
    throw new AddressError('the address has a wrong length')
  }
  return payToWitnessProgram({ version, program })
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
