import { isUnspendable, payToWitnessProgram } from '@quorate/bitcoin-rules/script'
import { equalBytes, toHex } from '@quorate/protocol-api'
import { withChecksum } from '../../descriptors/checksum.ts'
import type { Descriptor } from '../../descriptors/described-script.ts'
import {
  descriptorOf,
  descriptorsOf,
  hasPrivateKeys,
  isRanged,
  scriptsOf,
} from '../../descriptors/descriptor.ts'
import { AddressError, addressOf, scriptOfAddress } from '../../keys/address.ts'
import { inScriptHash, inWitnessScriptHash, outputScript } from '../../keys/output-scripts.ts'
import { decodePrivateKey } from '../../keys/private-key.ts'
import { hasValidOps, scriptKind } from '../../keys/script-kind.ts'
import { signerOf, signMessage } from '../../keys/signed-message.ts'
import { dataIn } from '../../keys/spending-conditions.ts'
import { RpcError } from '../../rpc-error.ts'
import { bytesFrom, publicKeyFrom, scriptFrom } from '../argument-decoding.ts'
import { checkedTextsFrom, rangeFrom } from '../descriptor-arguments.ts'
import { addressTypeFrom } from '../payment-arguments.ts'
import type { RpcArguments } from '../rpc-arguments.ts'
import type { Methods } from '../rpc-context.ts'
import { addressView, scriptView } from '../script-view.ts'

/** Addresses, scripts, descriptors and signed messages. None of it needs the chain or a wallet. */
export const addressMethods: Methods = {
  validateaddress: {
    parameters: ['address: string'],
    run: (_context, args) => {
      try {
        return { isvalid: true, ...addressView(scriptOfAddress(args.text('address'), 'regtest')) }
      } catch (error) {
        if (!(error instanceof AddressError)) throw error
        return { isvalid: false, error_locations: [], error: error.message }
      }
    },
  },
  decodescript: {
    parameters: ['hexstring: string'],
    run: (_context, args) => decodeScript(bytesFrom(args.text('hexstring'), 'argument')),
  },
  createmultisig: {
    parameters: ['nrequired: number', 'keys: array', 'address_type?: string'],
    run: (_context, args) => {
      const type = addressTypeFrom(args, 'address_type') ?? 'legacy'
      if (type === 'bech32m')
        throw new RpcError(
          'invalidAddressOrKey',
          'createmultisig cannot create bech32m multisig addresses',
        )
      const keys = args.texts('keys').map((hex) => toHex(publicKeyFrom(hex)))
      const multi = `multi(${args.integer('nrequired')},${keys.join()})`
      const forms = {
        legacy: `sh(${multi})`,
        'p2sh-segwit': `sh(wsh(${multi}))`,
        bech32: `wsh(${multi})`,
      }
      const descriptor = descriptorOf(forms[type])
      const { scriptPubKey, redeemScript, witnessScript = redeemScript } = descriptor.at(0)
      return {
        address: addressOf(scriptPubKey, 'regtest'),
        redeemScript: witnessScript && toHex(witnessScript),
        descriptor: withChecksum(descriptor.publicText),
      }
    },
  },
  getdescriptorinfo: {
    parameters: ['descriptor: string'],
    run: (_context, args) => {
      const all = descriptorsOf(args.text('descriptor'))
      const descriptor = all[0] as Descriptor
      const [text = ''] = args.text('descriptor').split('#')
      return {
        descriptor: withChecksum(descriptor.publicText),
        ...(all.length > 1 && {
          multipath_expansion: all.map(({ publicText }) => withChecksum(publicText)),
        }),
        checksum: withChecksum(text).slice(text.length + 1),
        isrange: isRanged(descriptor),
        issolvable: descriptor.keys.length > 0,
        hasprivatekeys: hasPrivateKeys(descriptor),
      }
    },
  },
  deriveaddresses: {
    parameters: ['descriptor: string', 'range?: any'],
    run: (_context, args) => {
      const all = checkedTextsFrom(args.text('descriptor')).map((text) =>
        addressesOf(descriptorOf(text), args),
      )
      return all.length > 1 ? all : all[0]
    },
  },
  signmessagewithprivkey: {
    parameters: ['privkey: string', 'message: string'],
    run: (_context, args) =>
      signMessage(args.text('message'), decodePrivateKey(args.text('privkey'))),
  },
  verifymessage: {
    parameters: ['address: string', 'signature: string', 'message: string'],
    run: (_context, args) => {
      const scriptPubKey = keyHashScriptFrom(args.text('address'))
      if (!/^([a-z\d+/]{4})*([a-z\d+/]{2}==|[a-z\d+/]{3}=)?$/i.test(args.text('signature')))
        throw new RpcError('typeError', 'Malformed base64 encoding')
      const signer = signerOf(args.text('message'), args.text('signature'))
      return signer !== undefined && equalBytes(outputScript('legacy', signer), scriptPubKey)
    },
  },
}

/** @throws RpcError unless the address is P2PKH, the only kind that signs messages */
export function keyHashScriptFrom(address: string): Uint8Array {
  const scriptPubKey = scriptFrom(address)
  if (scriptKind(scriptPubKey) === 'pubkeyhash') return scriptPubKey
  throw new RpcError('typeError', 'Address does not refer to key')
}

function addressesOf(descriptor: Descriptor, args: RpcArguments): unknown[] {
  if (isRanged(descriptor) !== args.has('range')) {
    throw new RpcError(
      'invalidParameter',
      args.has('range')
        ? 'Range should not be specified for an un-ranged descriptor'
        : 'Range must be specified for a ranged descriptor',
    )
  }
  const addresses = scriptsOf(descriptor, rangeFrom(args))
    .map(({ scriptPubKey }) => addressOf(scriptPubKey, 'regtest'))
    // The P2PK script of `combo()` has no address, but its others do.
    .filter((address) => address !== undefined || descriptor.variants === undefined)
  if (!addresses.includes(undefined)) return addresses
  throw new RpcError('invalidAddressOrKey', 'Descriptor does not have a corresponding address')
}

/** A script, and the addresses that it can be wrapped in. */
function decodeScript(script: Uint8Array): object {
  const kind = scriptKind(script)
  const isPlain =
    canBeWrapped(script) && ['pubkey', 'pubkeyhash', 'multisig', 'nonstandard'].includes(kind)
  const wrapped = (inner: Uint8Array) => addressOf(inScriptHash(inner), 'regtest')
  const hasLongKey = kind !== 'nonstandard' && dataIn(script).some(({ length }) => length === 65)
  const program = isPlain && !hasLongKey ? witnessFormOf(script) : undefined
  return {
    ...scriptView(script),
    hex: undefined,
    p2sh: isPlain || kind.startsWith('witness_v0') ? wrapped(script) : undefined,
    segwit: program && { ...scriptView(program), 'p2sh-segwit': wrapped(program) },
  }
}

/** Whether the script could ever be satisfied within P2SH or P2WSH. */
function canBeWrapped(script: Uint8Array): boolean {
  return hasValidOps(script) && !isUnspendable(script)
}

function witnessFormOf(script: Uint8Array): Uint8Array {
  const [data = script] = dataIn(script)
  const kind = scriptKind(script)
  if (kind === 'pubkey') return outputScript('bech32', data)
  return kind === 'pubkeyhash'
    ? payToWitnessProgram({ version: 0, program: data })
    : inWitnessScriptHash(script)
}
