import { toHex } from '@quorate/protocol-api'
import { withChecksum } from '../../descriptors/checksum.ts'
import { exportedTextOf } from '../../descriptors/descriptor.ts'
import { addressOf } from '../../keys/address.ts'
import { pathText } from '../../keys/extended-key.ts'
import { encodePrivateKey, type KeyPair } from '../../keys/private-key.ts'
import { scriptKind } from '../../keys/script-kind.ts'
import { signMessage } from '../../keys/signed-message.ts'
import { conditionsOf, type SigningData } from '../../keys/spending-conditions.ts'
import { RpcError } from '../../rpc-error.ts'
import type { Wallet } from '../../wallet/wallet.ts'
import { scriptFrom } from '../argument-decoding.ts'
import { addressTypeFrom } from '../payment-arguments.ts'
import type { RpcArguments } from '../rpc-arguments.ts'
import type { Methods } from '../rpc-context.ts'
import { addressView } from '../script-view.ts'
import { keyHashScriptFrom } from './addresses.ts'

/** A wallet's addresses, their labels and their keys. */
export const walletAddressMethods: Methods = {
  getnewaddress: {
    parameters: ['label?: string', 'address_type?: string'],
    run: ({ wallet }, args) => {
      const label = labelFrom(args)
      refuseSingleAddress(wallet())
      return labelled(
        wallet(),
        wallet().keys.next(addressTypeFrom(args, 'address_type') ?? wallet().settings.addressType)
          .scriptPubKey,
        label,
      )
    },
  },
  getrawchangeaddress: {
    parameters: ['address_type?: string'],
    run: ({ wallet }, args) =>
      addressOf(
        wallet().keys.next(
          addressTypeFrom(args, 'address_type') ??
            wallet().settings.changeType ??
            wallet().settings.addressType,
          true,
        ).scriptPubKey,
        'regtest',
      ),
  },
  getaddressinfo: {
    parameters: ['address: string'],
    run: ({ wallet }, args) => addressInfo(wallet(), scriptFrom(args.text('address'))),
  },
  setlabel: {
    parameters: ['address: string', 'label: string'],
    run: ({ wallet }, args) =>
      void labelled(
        wallet(),
        scriptFrom(args.text('address'), 'Invalid Bitcoin address'),
        labelFrom(args),
      ),
  },
  listlabels: {
    parameters: ['purpose?: string'],
    run: ({ wallet }, args) => {
      const wanted = args.text('purpose', '')
      if (!['', 'send', 'receive'].includes(wanted))
        throw new RpcError(
          'invalidParameter',
          "Invalid 'purpose' argument, must be a known purpose string, typically 'send', or 'receive'.",
        )
      const entries = addressBook(wallet()).filter(
        ({ purpose }) => wanted === '' || wanted === purpose,
      )
      return [...new Set(entries.map(({ label }) => label))].sort()
    },
  },
  getaddressesbylabel: {
    parameters: ['label: string'],
    run: ({ wallet }, args) => {
      const wanted = labelFrom(args)
      const entries = addressBook(wallet()).filter(({ label }) => label === wanted)
      if (entries.length === 0)
        throw new RpcError('invalidLabel', `No addresses with label ${wanted}`)
      return Object.fromEntries(entries.map(({ address, purpose }) => [address, { purpose }]))
    },
  },
  signmessage: {
    parameters: ['address: string', 'message: string'],
    run: ({ wallet }, args) =>
      signMessage(args.text('message'), keyOf(wallet(), keyHashScriptFrom(args.text('address')))),
  },
  dumpprivkey: {
    parameters: ['address: string'],
    run: ({ wallet }, args) => encodePrivateKey(keyOf(wallet(), scriptFrom(args.text('address')))),
  },
}

/** From `label`. The label `*` would mean all labels in `listtransactions`. */
export function labelFrom(args: RpcArguments): string {
  const label = args.text('label', '')
  if (label === '*') throw new RpcError('invalidLabel', 'Invalid label name')
  return label
}

/** @returns the script's address, which has this label now */
export function labelled(
  { keys }: Wallet,
  scriptPubKey: Uint8Array,
  label: string,
): string | undefined {
  const address = addressOf(scriptPubKey, 'regtest')
  if (address !== undefined) keys.record({ kind: 'labelled', address, label })
  return address
}

export function addressBook({ keys }: Wallet) {
  return Array.from(keys.labels, ([address, label]) => ({
    address,
    label,
    purpose: keys.ofScript(scriptFrom(address)) ? 'receive' : 'send',
  }))
}

function keyOf({ keys }: Wallet, scriptPubKey: Uint8Array): KeyPair {
  const [key, ...others] = keys.ofScript(scriptPubKey)?.keys ?? []
  if (key?.privateKey === undefined || others.length > 0)
    throw new RpcError('walletError', 'Private key not available')
  return { privateKey: key.privateKey, publicKey: key.publicKey }
}

function addressInfo({ keys }: Wallet, scriptPubKey: Uint8Array): object {
  const own = keys.ofScript(scriptPubKey)
  const view = addressView(scriptPubKey)
  const label = keys.labels.get(view.address ?? '')
  const [key, ...others] = own?.keys ?? []
  return {
    ...view,
    ismine: own !== undefined,
    solvable: key !== undefined,
    ...(own && { desc: withChecksum(own.text), parent_desc: exportedTextOf(own.parent) }),
    iswatchonly: false,
    ...(own && innerScriptView(scriptPubKey, own)),
    ...(key &&
      others.length === 0 && {
        pubkey: toHex(key.publicKey),
        iscompressed: key.publicKey.length === 33,
        hdkeypath: `m${pathText(key.path)}`,
        hdmasterfingerprint: toHex(key.fingerprint),
      }),
    ischange: own?.isChange ?? false,
    labels: label === undefined ? [] : [label],
  }
}

/** The script within P2SH or P2WSH. If that has an address too, it is shown under `embedded`. */
function innerScriptView(scriptPubKey: Uint8Array, known: SigningData): object {
  const kind = scriptKind(scriptPubKey)
  const inner = kind === 'scripthash' ? known.redeemScript : known.witnessScript
  const [key] = known.keys
  if (kind.endsWith('keyhash')) return { pubkey: key && toHex(key.publicKey) }
  if (inner === undefined || !kind.endsWith('scripthash')) return {}
  const embedded = addressView(inner)
  const multisig = scriptKind(inner) === 'multisig' && conditionsOf(inner, { keys: [] })
  return {
    script: scriptKind(inner),
    hex: toHex(inner),
    ...(embedded.address !== undefined && {
      embedded: { ...embedded, ...innerScriptView(inner, known) },
    }),
    ...(multisig && {
      sigsrequired: multisig.needed,
      pubkeys: multisig.publicKeys.map((one) => toHex(one)),
    }),
  }
}

/** A shop that got the same address for every order would take unpaid orders for paid. */
function refuseSingleAddress({ keys }: Wallet): void {
  if (keys.kind !== 'single-address') return
  const address = addressOf(keys.next(undefined).scriptPubKey, 'regtest')
  throw new RpcError(
    'walletError',
    `The node's own wallet has only the address ${address}. For new addresses, make another wallet with createwallet.`,
  )
}
