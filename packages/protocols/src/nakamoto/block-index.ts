import type { Block } from '@quorate/bitcoin-rules/block'
import type { ChainParameters } from '@quorate/bitcoin-rules/chain-parameters'
import { CoinSet } from '@quorate/bitcoin-rules/coin-set'
import { workOf } from '@quorate/bitcoin-rules/difficulty'
import type { BlockHeader } from '@quorate/bitcoin-rules/header'
import { type HeaderLink, LinkedHistory } from '@quorate/bitcoin-rules/header-history'
import type { Identifier } from '@quorate/bitcoin-rules/identifier'
import { medianTimePast } from '@quorate/bitcoin-rules/median-time'
import type { RuleViolation } from '@quorate/bitcoin-rules/rule-violation'
import type { Host, Output } from '@quorate/protocol-api'
import type { BlockEffects } from './block-effects.ts'
import type { Message, RecordOf } from './nakamoto.messages.ts'

/**
 * A header in the block tree, with the values derived from it and its ancestors (CBlockIndex in Bitcoin
 * Core). They are the same for every node, so all nodes of a host share one entry.
 */
export class BlockEntry implements HeaderLink {
  readonly id: Identifier
  readonly header: BlockHeader
  readonly height: number
  readonly parent: BlockEntry | undefined
  /** A skip pointer to a much earlier ancestor: see `ancestor`. */
  readonly skip: BlockEntry | undefined
  /** The expected number of hashes for this block, and for the chain up to and including it. */
  readonly work: bigint
  readonly chainWork: bigint
  /** The median time past that the next block must exceed, in seconds. */
  readonly medianTime: number
  // Built once, because every node sends, records and outputs the same values.
  readonly announcement: Message<'headers'>
  readonly tipRecord: RecordOf<'tip'>
  // Values derived from the block, cached by the first node that needs them.
  /** How connecting the block changes the UTXO set. */
  effects: BlockEffects | undefined
  /** The rule that the block violated when a node tried to connect it. */
  violation: RuleViolation | undefined
  /** A body that has passed every check that does not need the UTXO set. */
  sound: Block | undefined
  /** The compact form of a coinbase-only block, which is the same for every node. */
  compact: Message<'compactBlock'> | undefined
  /** The block's index in order of arrival, at the node that last connected it. It may differ at others. */
  arrivalHint: number
  /** How many entries of the index have this one as their parent. */
  children: number
  private extensionRecord: RecordOf<'block'> | undefined
  private extensionOutput: Output | undefined
  private compactRequest: Message<'getData'> | undefined

  constructor(header: BlockHeader, parent: BlockEntry | undefined) {
    this.id = header.id
    this.header = header
    this.height = parent === undefined ? 0 : parent.height + 1
    this.parent = parent
    this.skip = parent?.ancestor(skipHeight(this.height))
    this.work = parent?.header.bits === header.bits ? parent.work : workOf(header.bits)
    this.chainWork = (parent?.chainWork ?? 0n) + this.work
    this.medianTime = medianTimePast(new LinkedHistory(this), this.height)
    this.announcement = { kind: 'headers', headers: [header] }
    this.tipRecord = { kind: 'tip', block: this.id }
    this.effects = undefined
    this.violation = undefined
    this.sound = undefined
    this.compact = undefined
    this.arrivalHint = 0
    this.children = 0
    this.extensionRecord = undefined
    this.extensionOutput = undefined
    this.compactRequest = undefined
  }

  /** The log record for this block when it extends the active chain. */
  extension(block: Block): RecordOf<'block'> {
    if (this.extensionRecord?.block === block) return this.extensionRecord
    this.extensionRecord = { kind: 'block', block, active: true }
    return this.extensionRecord
  }

  /** The message that requests this block in compact form. */
  get request(): Message<'getData'> {
    this.compactRequest ??= { kind: 'getData', blocks: [this.id], compact: true }
    return this.compactRequest
  }

  /** The output of a node whose active chain this block extends. */
  get extended(): Output {
    const { id, height } = this
    this.extensionOutput ??= {
      kind: 'adopted',
      tip: id,
      height,
      disconnected: 0,
      connected: [id],
    }
    return this.extensionOutput
  }

  /** The block at this height on the branch that ends here, in a logarithmic number of steps. */
  ancestor(height: number): BlockEntry {
    if (height < 0 || height > this.height) {
      throw new RangeError(`no ancestor of height ${height} below a block of height ${this.height}`)
    }
    return ancestorOf(this, height)
  }

  /** Whether `other` is this block or one of its ancestors. */
  descendsFrom(other: BlockEntry): boolean {
    return other.height <= this.height && this.ancestor(other.height) === other
  }
}

function ancestorOf(block: BlockEntry, height: number): BlockEntry {
  let at = block
  while (at.height > height) {
    const { skip, parent } = at as { skip: BlockEntry; parent: BlockEntry }
    // Prefer the parent's skip pointer if it jumps further without overshooting.
    const viaParent = skipHeight(at.height - 1)
    const jump =
      skip.height === height ||
      (skip.height > height && !(viaParent < skip.height - 2 && viaParent >= height))
    at = jump ? skip : parent
  }
  return at
}

/** The height that a block's skip pointer leads to (CBlockIndex::BuildSkip in Bitcoin Core). */
function skipHeight(height: number): number {
  if (height < 2) return 0
  return height % 2 === 1
    ? withoutLowestBit(withoutLowestBit(height - 1)) + 1
    : withoutLowestBit(height)
}

function withoutLowestBit(n: number): number {
  return n & (n - 1)
}

/** The last block that two branches have in common. */
export function forkPoint(left: BlockEntry, right: BlockEntry): BlockEntry {
  const height = Math.min(left.height, right.height)
  let a = left.ancestor(height)
  let b = right.ancestor(height)
  while (a !== b) {
    // Blocks at the same height have skip pointers to the same height.
    const apart = a.skip !== b.skip
    a = (apart ? a.skip : a.parent) as BlockEntry
    b = (apart ? b.skip : b.parent) as BlockEntry
  }
  return a
}

/**
 * The block index, shared by all nodes of a host. Each value depends only on its key, so it is computed
 * once.
 */
export class BlockIndex {
  readonly chain: ChainParameters
  readonly genesis: BlockEntry
  readonly entries: Map<Identifier, BlockEntry>
  /** The UTXO set after the genesis block. Nodes on the same chain share every set derived from it. */
  readonly noCoins: CoinSet

  constructor(chain: ChainParameters) {
    this.chain = chain
    this.genesis = new BlockEntry(this.chain.genesis.header, undefined)
    this.entries = new Map([[this.genesis.id, this.genesis]])
    this.noCoins = CoinSet.of(new Map())
  }

  /** Returns the entry for a header, and creates it if necessary. */
  add(header: BlockHeader, parent: BlockEntry): BlockEntry {
    const known = this.entries.get(header.id)
    if (known !== undefined) return known
    const entry = new BlockEntry(header, parent)
    this.entries.set(entry.id, entry)
    parent.children += 1
    return entry
  }

  /** Removes an entry, unless it has children. Entries are compared by identity, so a parent must stay the same. */
  remove(id: Identifier): void {
    const entry = this.entries.get(id)
    if (entry?.parent === undefined || entry.children > 0) return
    this.entries.delete(id)
    entry.parent.children -= 1
  }
}

const arenaKey = 'nakamoto'

/** The index that the nodes of this host share. They all follow one chain. */
export function blockIndexOf(
  host: Pick<Host<never, never, never>, 'arena'>,
  node: { readonly chosenChain: ChainParameters },
): BlockIndex {
  const shared = host.arena.get(arenaKey)
  if (shared !== undefined) return shared as BlockIndex
  const index = new BlockIndex(node.chosenChain)
  host.arena.set(arenaKey, index)
  return index
}
