import { toHex } from '@quorate/core/model'
import { withChecksum } from '../../descriptors/checksum.ts'
import { addressOf } from '../../keys/address.ts'
import { pathText } from '../../keys/extended-key.ts'
import { encodePrivateKey, type KeyPair } from '../../keys/private-key.ts'
import { scriptKind } from '../../keys/script-kind.ts'
import { signMessage } from '../../keys/signed-message.ts'
import type { Wallet } from '../../wallet/wallet.ts'
import { scriptFrom } from '../argument-decoding.ts'
import { addressTypeFrom } from '../payment-arguments.ts'
import type { Methods } from '../rpc-context.ts'
import { RpcError } from '../../rpc-error.ts'
import { addressView } from '../script-view.ts'
import { keyHashScriptFrom } from './addresses.ts'

/** A wallet's addresses, their labels and their keys. */
export const walletAddressMethods: Methods = {
  getnewaddress: {
    parameters: ['label', 'address_type'],
    run: ({ wallet }, given) => {
      const label = given.text('label', '')
      return labelled(
        wallet(),
        wallet().keys.next(addressTypeFrom(given, 'address_type')).lockingScript,
        label,
      )
    },
  },
  getrawchangeaddress: {
    parameters: ['address_type'],
    run: ({ wallet }, given) =>
      addressOf(
        wallet().keys.next(addressTypeFrom(given, 'address_type'), true).lockingScript,
        'regtest',
      ),
  },
  getaddressinfo: {
    parameters: ['address'],
    run: ({ wallet }, given) => addressInfo(wallet(), scriptFrom(given.text('address'))),
  },
  setlabel: {
    parameters: ['address', 'label'],
    run: ({ wallet }, given) =>
      void labelled(wallet(), scriptFrom(given.text('address')), given.text('label')),
  },
  listlabels: {
    parameters: ['purpose'],
    run: ({ wallet }, given) => {
      const entries = addressBook(wallet()).filter(
        ({ purpose }) => given.text('purpose', purpose) === purpose,
      )
      return [...new Set(entries.map(({ label }) => label))].sort()
    },
  },
  getaddressesbylabel: {
    parameters: ['label'],
    run: ({ wallet }, given) => {
      const wanted = given.text('label')
      const entries = addressBook(wallet()).filter(({ label }) => label === wanted)
      if (entries.length === 0)
        throw new RpcError('invalidLabel', `No addresses with label ${wanted}`)
      return Object.fromEntries(entries.map(({ address, purpose }) => [address, { purpose }]))
    },
  },
  signmessage: {
    parameters: ['address', 'message'],
    run: ({ wallet }, given) =>
      signMessage(given.text('message'), keyOf(wallet(), keyHashScriptFrom(given.text('address')))),
  },
  dumpprivkey: {
    parameters: ['address'],
    run: ({ wallet }, given) =>
      encodePrivateKey(keyOf(wallet(), scriptFrom(given.text('address')))),
  },
}

/** @returns the script's address, which has this label now */
export function labelled(
  { keys }: Wallet,
  lockingScript: Uint8Array,
  label: string,
): string | undefined {
  const address = addressOf(lockingScript, 'regtest')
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

function keyOf({ keys }: Wallet, lockingScript: Uint8Array): KeyPair {
  const [key, ...others] = keys.ofScript(lockingScript)?.keys ?? []
  if (key?.privateKey === undefined || others.length > 0)
    throw new RpcError('walletError', 'Private key not available')
  return { privateKey: key.privateKey, publicKey: key.publicKey }
}

function addressInfo({ keys }: Wallet, lockingScript: Uint8Array): object {
  const own = keys.ofScript(lockingScript)
  const view = addressView(lockingScript)
  const label = keys.labels.get(view.address ?? '')
  const [key, ...others] = own?.keys ?? []
  const inner = own?.redeemScript ?? own?.witnessScript
  return {
    ...view,
    ismine: own !== undefined,
    solvable: key !== undefined,
    ...(own && { desc: withChecksum(own.text), parent_desc: withChecksum(own.parent.publicText) }),
    iswatchonly: false,
    ...(inner && { script: scriptKind(inner), hex: toHex(inner) }),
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
