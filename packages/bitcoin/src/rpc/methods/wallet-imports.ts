import { withChecksum } from '../../descriptors/checksum.ts'
import type { Descriptor } from '../../descriptors/described-script.ts'
import {
  descriptorOf,
  exportedTextOf,
  hasPrivateKeys,
  type IndexRange,
  isRanged,
  scriptsOf,
} from '../../descriptors/descriptor.ts'
import { MissingPrivateKey } from '../../descriptors/key-expression.ts'
import { addressOf } from '../../keys/address.ts'
import { decodePrivateKey, encodePrivateKey } from '../../keys/private-key.ts'
import { RpcError } from '../../rpc-error.ts'
import type { Wallet } from '../../wallet/wallet.ts'
import type { Import } from '../../wallet/wallet-keys.ts'
import { checkedTextsFrom, maxRange, rangeFrom } from '../descriptor-arguments.ts'
import { asRpcError } from '../error-translation.ts'
import { RpcArguments } from '../rpc-arguments.ts'
import type { Methods } from '../rpc-context.ts'
import { typeName } from '../signature.ts'
import { labelFrom, labelled } from './wallet-addresses.ts'

/** Methods that import keys and addresses. A wallet sees their whole history immediately. */
export const walletImportMethods: Methods = {
  importdescriptors: {
    parameters: ['requests: array'],
    run: ({ wallet }, args) => {
      const chosen = wallet()
      const requests = args.list('requests').map(RpcArguments.of)
      for (const request of requests) checkTimestamp(request.value('timestamp'))
      return requests.map((request) => {
        try {
          const warnings = importDescriptor(chosen, request)
          return { success: true, ...(warnings.length > 0 && { warnings }) }
        } catch (error) {
          const { code, message } = asRpcError(error)
          return { success: false, error: { code, message } }
        }
      })
    },
  },
  listdescriptors: {
    parameters: ['private?: bool'],
    run: ({ wallet }, args) => {
      const { name, keys } = wallet()
      const isPrivate = args.flag('private', false)
      if (isPrivate && keys.kind === 'watch-only')
        throw new RpcError(
          'walletError',
          "Can't get private descriptor string for watch-only wallets",
        )
      const descriptors = keys
        .sources()
        .map(({ text, descriptor, range, next, isActive, isChange, timestamp = 1 }) => ({
          desc: isPrivate ? withChecksum(text) : exportedTextOf(descriptor),
          timestamp,
          active: isActive,
          ...(isActive && { internal: isChange }),
          ...(isRanged(descriptor) && { range, next, next_index: next }),
        }))
      return { wallet_name: name, descriptors }
    },
  },
  keypoolrefill: {
    parameters: ['newsize?: number'],
    run: ({ wallet }, args) => {
      const [chosen, size] = [wallet(), args.integer('newsize', 0)]
      if (size < 0)
        throw new RpcError('invalidParameter', 'Invalid parameter, expected valid size.')
      if (size > maxRange)
        throw new RpcError('invalidParameter', `newsize is too large: at most ${maxRange}`)
      // A wallet keeps the default size by itself.
      if (size === 0) return
      chosen.keys.record({ kind: 'refilled', size })
      chosen.discoverAddresses()
    },
  },
  // Bitcoin Core 30 has dropped these two, but many tests still call them.
  importaddress: {
    parameters: ['address: string', 'label?: string', 'rescan?: bool', 'p2sh?: bool'],
    run: ({ wallet }, args) => {
      if (args.flag('p2sh', false))
        throw new RpcError('invalidParameter', 'p2sh is not supported: import the P2SH address')
      importSingle(wallet(), `addr(${args.text('address')})`, args)
    },
  },
  importprivkey: {
    parameters: ['privkey: string', 'label?: string', 'rescan?: bool'],
    run: ({ wallet }, args) => {
      const key = encodePrivateKey(decodePrivateKey(args.text('privkey')))
      importSingle(wallet(), `combo(${key})`, args)
    },
  },
}

function importSingle(wallet: Wallet, text: string, args: RpcArguments): void {
  const imported = { text, range: [0, 0], next: 0, isChange: false, isActive: false } as const
  checkPrivateKeys(wallet, descriptorOf(text))
  store(wallet, imported, labelFrom(args))
}

/** A wallet always sees a key's whole history, so the time limits no scan. */
function checkTimestamp(timestamp: unknown): void {
  if (timestamp === undefined)
    throw new RpcError('typeError', 'Missing required timestamp field for key')
  if (timestamp === 'now' || typeof timestamp === 'number') return
  const message = `Expected number or "now" timestamp value for key. got type ${typeName(timestamp)}`
  throw new RpcError('typeError', message)
}

/** @returns the warnings */
function importDescriptor(wallet: Wallet, request: RpcArguments): string[] {
  if (!request.has('desc')) throw new RpcError('invalidParameter', 'Descriptor not found.')
  const texts = checkedTextsFrom(request.text('desc'))
  if (texts.length > 1 && request.has('internal'))
    throw new RpcError(
      'invalidAddressOrKey',
      "Cannot have multipath descriptor while also specifying 'internal'",
    )
  const range = rangeFrom(request, wallet.settings.keypoolSize)
  const next = request.integer('next_index', range[0])
  if (next < range[0] || next > range[1])
    throw new RpcError('invalidParameter', 'next_index is out of range')
  const [isActive, label] = [request.flag('active', false), labelFrom(request)]
  const given = request.value('timestamp')
  const timestamp = Math.max(1, typeof given === 'number' ? given : wallet.node.tip.medianTime)
  const warnings = new Set<string>()
  const imports = texts.map((text, i) => {
    const descriptor = descriptorOf(text)
    // Of two paths, the second is for change.
    const isChange = request.flag('internal', texts.length === 2 && i === 1)
    if (!isRanged(descriptor) && request.has('range'))
      throw new RpcError(
        'invalidParameter',
        'Range should not be specified for an un-ranged descriptor',
      )
    if (isActive && !isRanged(descriptor))
      throw new RpcError('invalidParameter', 'Active descriptors must be ranged')
    if (request.has('label')) {
      if (texts.length > 1)
        throw new RpcError('invalidParameter', 'Multipath descriptors should not have a label')
      if (isRanged(descriptor))
        throw new RpcError('invalidParameter', 'Ranged descriptors should not have a label')
      if (isChange)
        throw new RpcError('invalidParameter', 'Internal addresses should not have a label')
    }
    checkPrivateKeys(wallet, descriptor)
    // No path is stored unless all can be derived.
    const hasAddress = addressOf(expanded(descriptor, next), 'regtest') !== undefined
    if (wallet.keys.kind !== 'watch-only' && !hasPrivateKeys(descriptor))
      throw new RpcError(
        'walletError',
        'Cannot import descriptor without private keys to a wallet with private keys enabled',
      )
    checkRange(wallet, descriptor, range, request.text('desc'))
    if (isRanged(descriptor) && !request.has('range'))
      warnings.add('Range not given, using default keypool range')
    if (hasPrivateKeys(descriptor) && !descriptor.keys.every((key) => key.isPrivate))
      warnings.add(
        'Not all private keys provided. Some wallet functionality may return unexpected errors',
      )
    if (isActive && !hasAddress)
      warnings.add('Unknown output type, cannot set descriptor to active.')
    return { text, range, next, isChange, isActive: isActive && hasAddress, timestamp }
  })
  for (const imported of imports) store(wallet, imported, label)
  return [...warnings]
}

/** The script at an index. A public key has none below a hardened step. */
function expanded(descriptor: Descriptor, index: number): Uint8Array {
  try {
    return descriptor.at(index).scriptPubKey
  } catch (error) {
    if (!(error instanceof MissingPrivateKey)) throw error
    throw new RpcError(
      'walletError',
      'Cannot expand descriptor. Probably because of hardened derivations without private keys provided',
    )
  }
}

/** A descriptor that is imported again cannot give up a part of its range. */
function checkRange(
  { keys }: Wallet,
  descriptor: Descriptor,
  range: IndexRange,
  text: string,
): void {
  const [first, last] = keys.importedRangeOf(descriptor) ?? range
  if (!isRanged(descriptor) || (range[0] <= first && range[1] >= last)) return
  throw new RpcError(
    'walletError',
    `Could not add descriptor '${text}': new range must include current range = [${first},${last}]`,
  )
}

function checkPrivateKeys({ keys }: Wallet, descriptor: Descriptor): void {
  if (keys.kind === 'watch-only' && hasPrivateKeys(descriptor))
    throw new RpcError(
      'walletError',
      'Cannot import private keys to a wallet with private keys disabled',
    )
}

function store(wallet: Wallet, imported: Import, label: string): void {
  wallet.keys.record({ kind: 'imported', ...imported })
  wallet.discoverAddresses()
  const descriptor = descriptorOf(imported.text)
  if (isRanged(descriptor) || imported.isChange) return
  for (const { scriptPubKey } of scriptsOf(descriptor, imported.range))
    labelled(wallet, scriptPubKey, label)
}
