import { toHex } from '@quorate/protocol-api'
import type { HDKey } from '@scure/bip32'
import type { DescribedScript, Descriptor } from '../descriptors/described-script.ts'
import { descriptorOf, type IndexRange, isRanged, scriptsOf } from '../descriptors/descriptor.ts'
import { addressOf } from '../keys/address.ts'
import {
  derive,
  fingerprintOf,
  hardened,
  masterKeyOf,
  pathText,
  publicKeyOf,
} from '../keys/extended-key.ts'
import { type AddressType, addressTypes } from '../keys/output-scripts.ts'
import { scriptHashOf } from '../node/script-hash.ts'
import { RpcError } from '../rpc-error.ts'
import { accountDescriptor, accountPath } from './accounts.ts'

/** A script whose coins the wallet counts as its own. */
export interface OwnScript extends DescribedScript {
  readonly isChange: boolean
  readonly parent: Descriptor
  /** Its index in the parent's range. */
  readonly index: number
}

/**
 * The keys of a `seeded` wallet are derived from the node's seed. The others have only imported keys. A
 * `single-address` wallet issues its first address every time, also for change.
 */
export type WalletKind = 'seeded' | 'blank' | 'watch-only' | 'single-address'

export interface Import {
  readonly text: string
  readonly range: IndexRange
  readonly next: number
  readonly isChange: boolean
  /** New addresses of its type come from it. */
  readonly isActive: boolean
  /** The time of its first use, as the importer gave it. It is only reported. */
  readonly timestamp?: number
}

/** A change to a wallet's keys. Replaying the records restores the same keys. */
export type KeyRecord =
  | { readonly kind: 'created'; readonly sort: WalletKind }
  | { readonly kind: 'issued'; readonly type: AddressType; readonly isChange: boolean }
  | ({ readonly kind: 'imported' } & Import)
  | { readonly kind: 'listed' }
  | { readonly kind: 'used'; readonly publicText: string; readonly index: number }
  | { readonly kind: 'refilled'; readonly size: number }
  | { readonly kind: 'labelled'; readonly address: string; readonly label: string }

/** A descriptor of the wallet, and the index of its next address. */
interface Source extends Import {
  readonly descriptor: Descriptor
  /** The seed's master key, if the descriptor names one of its accounts. */
  readonly master?: HDKey | undefined
  /** The indexes that the wallet watches. */
  range: IndexRange
  /** Its range before the wallet extended it. */
  readonly importedRange: IndexRange
  /** The watched scripts by index, so that issuing an address does not derive its key again. */
  readonly scriptPubKeys: Map<number, Uint8Array>
  next: number
  isActive: boolean
}

/** How many addresses a wallet watches beyond the last that was issued or paid (BIP44). */
const defaultGapLimit = 20

/** The descriptors of one wallet, the scripts that it has derived from them, and its labels. */
export class WalletKeys {
  /** By their script hashes, the oldest first. */
  readonly scripts = new Map<string, OwnScript>()
  /** By address. Others' addresses may have a label too. */
  readonly labels = new Map<string, string>()
  readonly #seed: Uint8Array
  readonly #keep: (record: KeyRecord) => void
  /** By their public texts. */
  readonly #sources = new Map<string, Source>()
  readonly #gapLimit: number
  #kind: WalletKind = 'seeded'
  #isListed = false

  /** @param keep is called with each further record */
  constructor(
    seed: Uint8Array,
    earlier: readonly KeyRecord[],
    keep: (record: KeyRecord) => void,
    gapLimit = defaultGapLimit,
  ) {
    this.#gapLimit = gapLimit
    this.#seed = seed
    this.#keep = keep
    for (const record of earlier) if (this.#hasDescriptorOf(record)) this.#apply(record)
  }

  get kind(): WalletKind {
    return this.#kind
  }

  /** All descriptors, including those that have not issued an address yet. */
  sources(): Readonly<Source>[] {
    // Others can derive addresses from now on, so these descriptors are watched after a restart too.
    if (this.#kind === 'seeded' && !this.#isListed) this.record({ kind: 'listed' })
    return [...this.#sources.values()]
  }

  /** The range with which this descriptor was imported, if it was. */
  importedRangeOf({ publicText }: Descriptor): IndexRange | undefined {
    return this.#sources.get(publicText)?.importedRange
  }

  /** How many addresses are watched that the active descriptors have not issued yet. */
  poolSize(isChange: boolean): number {
    const untouched = this.#kind === 'seeded' ? this.#gapLimit : 0
    return addressTypes
      .map((type) => this.#active(type, isChange))
      .reduce((sum, source) => sum + (source ? source.range[1] + 1 - source.next : untouched), 0)
  }

  /** Whether this script is watched, but comes after the last that was issued or paid. */
  isAhead(scriptHash: string): boolean {
    const own = this.scripts.get(scriptHash)
    return own !== undefined && isRanged(own.parent) && own.index >= this.#sourceOf(own).next
  }

  ofScript(scriptPubKey: Uint8Array): OwnScript | undefined {
    return this.scripts.get(scriptHashOf(scriptPubKey))
  }

  /**
   * Issues the next address.
   * @param wanted default: bech32, or else any type that the wallet has
   * @throws RpcError if it has no descriptor for that type
   */
  next(wanted: AddressType | undefined, isChange = false): OwnScript {
    const [first] = this.scripts.values()
    if (this.#kind === 'single-address' && first !== undefined) return first
    const available =
      this.#kind === 'seeded' ? [] : addressTypes.filter((type) => this.#active(type, isChange))
    const type = wanted ?? (available.includes('bech32') ? 'bech32' : (available[0] ?? 'bech32'))
    const source = this.#source(type, isChange)
    this.#keep({ kind: 'issued', type, isChange })
    return this.#issue(source)
  }

  /** The record is stored first, so that a change that the disk refuses has no effect. */
  record(record: KeyRecord): void {
    if (record.kind === 'imported') checkImport(record)
    this.#keep(record)
    this.#apply(record)
  }

  /** On a full disk, releases up to 0.8 could lose the record that introduces a descriptor. */
  #hasDescriptorOf(record: KeyRecord): boolean {
    if (record.kind === 'used') return this.#sources.has(record.publicText)
    if (record.kind !== 'issued' || this.#kind === 'seeded') return true
    return this.#active(record.type, record.isChange) !== undefined
  }

  #apply(record: KeyRecord): void {
    switch (record.kind) {
      case 'created':
        this.#kind = record.sort
        return
      case 'issued':
        return void this.#issue(this.#source(record.type, record.isChange))
      case 'imported':
        return void this.#import(record)
      case 'listed':
        this.#isListed = true
        return void this.#activeSources()
      case 'used':
        return this.#use(this.#sources.get(record.publicText) as Source, record.index)
      case 'refilled':
        for (const source of this.#activeSources()) this.#advance(source, source.next, record.size)
        return
      case 'labelled':
        return void this.labels.set(record.address, record.label)
    }
  }

  #issue(source: Source): OwnScript {
    const scriptPubKey = scriptPubKeyAt(source, source.next)
    this.#advance(source, source.next + 1)
    return this.ofScript(scriptPubKey) as OwnScript
  }

  #use(source: Source, index: number): void {
    this.#advance(source, index + 1)
    const address = addressOf(scriptPubKeyAt(source, index), 'regtest')
    if (address !== undefined && !source.isChange && !this.labels.has(address))
      this.labels.set(address, '')
  }

  /** Sets the index of the next address, and watches the gap that follows. */
  #advance(source: Source, next: number, gap = this.#gapLimit): void {
    const [first, watched] = source.range
    const last = Math.min(Math.max(watched, next + gap - 1), hardened - 1)
    this.#watch(source, [watched + 1, last])
    source.range = [first, last]
    source.next = next
  }

  #sourceOf({ parent }: OwnScript): Source {
    return this.#sources.get(parent.publicText) as Source
  }

  #import(imported: Import, master?: HDKey): Source {
    const descriptor = descriptorOf(imported.text)
    const source: Source = {
      ...imported,
      descriptor,
      master,
      importedRange: imported.range,
      scriptPubKeys: new Map(),
    }
    this.#watch(source, isRanged(descriptor) ? imported.range : [0, 0])
    if (isRanged(descriptor)) this.#advance(source, imported.next)
    const replaced = imported.isActive && this.#active(typeOf(descriptor), imported.isChange)
    if (replaced) replaced.isActive = false
    this.#sources.set(descriptor.publicText, source)
    return source
  }

  #watch({ descriptor, isChange, scriptPubKeys }: Source, [first, last]: IndexRange): void {
    for (let index = first; index <= last; index += 1) {
      for (const script of scriptsOf(descriptor, [index, index])) {
        if (descriptor.variants === undefined) scriptPubKeys.set(index, script.scriptPubKey)
        const known = this.ofScript(script.scriptPubKey)
        // Importing an address again must not lose its key.
        if (known !== undefined && privateKeysOf(known) > privateKeysOf(script)) continue
        this.scripts.set(scriptHashOf(script.scriptPubKey), {
          ...script,
          isChange,
          parent: descriptor,
          index,
        })
      }
    }
  }

  #active(type: AddressType, isChange: boolean): Source | undefined {
    return [...this.#sources.values()].find(
      (source) =>
        source.isActive && source.isChange === isChange && typeOf(source.descriptor) === type,
    )
  }

  #activeSources(): Source[] {
    return addressTypes.flatMap((type) =>
      [false, true].flatMap((isChange) =>
        this.#kind === 'seeded'
          ? this.#source(type, isChange)
          : (this.#active(type, isChange) ?? []),
      ),
    )
  }

  /** The descriptors of the seed are made when they are first needed. */
  #source(type: AddressType, isChange: boolean): Source {
    const active = this.#active(type, isChange)
    if (active !== undefined) return active
    if (this.#kind !== 'seeded')
      throw new RpcError('walletError', 'Error: This wallet has no available keys')
    const master = masterKeyOf(this.#seed)
    const path = accountPath(type)
    const origin = `[${toHex(fingerprintOf(publicKeyOf(master)))}${pathText(path)}]`
    const text = accountDescriptor(type, origin + derive(master, path).privateExtendedKey, isChange)
    return this.#import({ text, range: [0, 0], next: 0, isChange, isActive: true }, master)
  }
}

/** A stored record that cannot be applied would keep the node from starting. */
function checkImport({ text, isActive, range: [first] }: Import): void {
  const descriptor = descriptorOf(text)
  if (isActive && descriptor.variants !== undefined)
    throw new RpcError('walletError', 'Combo descriptors cannot be set to active')
  Array.from(scriptsOf(descriptor, [first, first]))
}

export function privateKeysOf({ keys }: DescribedScript): number {
  return keys.filter(({ privateKey }) => privateKey !== undefined).length
}

function scriptPubKeyAt({ descriptor, scriptPubKeys }: Source, index: number): Uint8Array {
  return scriptPubKeys.get(index) ?? descriptor.at(index).scriptPubKey
}

function typeOf({ publicText }: Descriptor): AddressType {
  if (/^(raw)?tr\(/.test(publicText)) return 'bech32m'
  if (/^w(pkh|sh)\(/.test(publicText)) return 'bech32'
  return /^sh\(w(pkh|sh)\(/.test(publicText) ? 'p2sh-segwit' : 'legacy'
}
