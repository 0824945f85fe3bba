/**
 * Chain selection (Bitcoin, section 5). The active chain is the one with the most work among those whose
 * blocks are all stored and valid. In a tie the current chain stays; otherwise the chain whose last
 * block arrived first wins.
 *
 * A reorg disconnects blocks back to the fork point and connects those of the other branch. If one of
 * them fails to connect, it is marked invalid and the next best branch is tried.
 */

import type { Block } from '@quorate/bitcoin-rules/block'
import type { Identifier } from '@quorate/bitcoin-rules/identifier'
import type { RuleViolation } from '@quorate/bitcoin-rules/rule-violation'
import { type BlockEntry, forkPoint } from './block-index.ts'
import type { Nakamoto } from './nakamoto.ts'
import { penalizeAnnouncers } from './peer-state.ts'
import { connectCoins, reconnectCoins } from './utxo-set.ts'

/**
 * Accepts a block whose header is known, and switches the active chain if the block makes a better one.
 * @returns the rule that its body violates, if any
 */
export function acceptBlock(
  node: Nakamoto,
  entry: BlockEntry,
  block: Block,
): RuleViolation | undefined {
  if (node.isStored(entry) || isEarly(node, entry)) return undefined
  const broken = node.checkBody(entry, block)
  if (broken !== undefined) {
    if (node.isRemembered(broken)) markInvalid(node, entry)
    return broken
  }
  if (node.isStored(entry.parent as BlockEntry)) store(node, entry, block)
  else keepForLater(node, block)
  return undefined
}

/** Whether this block arrived before its parent and is waiting for it. */
export function isEarly(node: Nakamoto, entry: BlockEntry): boolean {
  if (node.early.size === 0) return false
  const siblings = node.early.get(entry.header.previous)
  return siblings?.some((block) => block.id === entry.id) === true
}

function keepForLater(node: Nakamoto, block: Block): void {
  const { previous } = block.header
  const siblings = node.early.get(previous)
  if (siblings === undefined) node.early.set(previous, [block])
  else siblings.push(block)
}

/** Stores a block whose parent is stored, and then any descendants that arrived early. */
function store(node: Nakamoto, entry: BlockEntry, block: Block): void {
  storeOne(node, entry, block)
  if (node.early.size === 0) return
  const parents = [entry.id]
  for (const parent of parents) {
    const children = node.early.get(parent) ?? []
    node.early.delete(parent)
    for (const child of children) {
      const childEntry = node.entryOf(child.id)
      // It may have been marked invalid along with its parent.
      if (childEntry === undefined) continue
      storeOne(node, childEntry, child)
      parents.push(child.id)
    }
  }
}

function storeOne(node: Nakamoto, entry: BlockEntry, block: Block): void {
  const { tip } = node
  node.headers.delete(entry.id)
  if (entry.parent === tip && node.isBetter(entry, tip)) return extend(node, tip, entry, block)
  node.record({ kind: 'block', block, active: false })
  if (node.isBetter(entry, tip)) activate(node, entry)
}

/** The common case: the block extends the active chain. */
function extend(node: Nakamoto, tip: BlockEntry, entry: BlockEntry, block: Block): void {
  if (connectCoins(node, entry, block) !== undefined) {
    node.record({ kind: 'block', block, active: false })
    markInvalid(node, entry)
    return
  }
  node.activeChain.push(entry.id)
  node.record(entry.extension(block))
  entry.arrivalHint = node.blocks.length
  adopt(node, tip, entry, tip)
}

/** Selects the best header and the best chain again. In a tie the current tip stays. */
export function activateBest(node: Nakamoto): void {
  chooseBestHeader(node)
  const best = bestCandidate(node, node.tip)
  if (best !== node.tip) activate(node, best)
}

/** Breaks a tie with the tip in favour of this block, as if it had arrived first (`preciousblock`). */
export function prefer(node: Nakamoto, entry: BlockEntry): void {
  const isCandidate = node.isStored(entry) && !node.marks.has(entry.id)
  if (isCandidate && !node.isBetter(node.tip, entry)) activate(node, entry)
}

/** Selects another best header if the present one was forgotten or marked invalid. */
export function repairBestHeader(node: Nakamoto): void {
  if (!node.isKnown(node.bestHeader) || node.marks.has(node.bestHeader)) chooseBestHeader(node)
}

function chooseBestHeader(node: Nakamoto): void {
  let best = bestCandidate(node, node.tip)
  // Ties go to the lower hash, so that the order of the map does not matter.
  for (const id of [...node.headers.keys()].sort()) {
    const entry = node.entry(id)
    if (node.isBetter(entry, best)) best = entry
  }
  node.bestHeader = best.id
}

/** Makes `target` the tip. If it is invalid, the best valid block becomes the tip instead. */
function activate(node: Nakamoto, target: BlockEntry): void {
  const before = node.tip
  let goal = target
  while (!switchTo(node, goal)) goal = bestCandidate(node, before)
  if (goal === before) return
  node.record(goal.tipRecord)
  adopt(node, before, goal, forkPoint(before, goal))
}

/** Reports that the active chain has a new tip. */
function adopt(node: Nakamoto, before: BlockEntry, after: BlockEntry, fork: BlockEntry): void {
  if (node.bestHeader !== after.id && node.isBetter(after, node.entry(node.bestHeader))) {
    node.bestHeader = after.id
  }
  node.host.output(
    after.parent === before
      ? after.extended
      : {
          kind: 'adopted',
          tip: after.id,
          height: after.height,
          disconnected: before.height - fork.height,
          connected: node.activeChain.slice(fork.height + 1),
        },
  )
  node.tipChanged(before, after, fork)
}

/**
 * Disconnects and connects blocks until the active chain ends in `target`.
 * @returns false if a block on the way turned out invalid; the active chain then ends in its parent
 */
function switchTo(node: Nakamoto, target: BlockEntry): boolean {
  let end = node.entry(node.activeChain[node.activeChain.length - 1] as Identifier)
  const fork = forkPoint(end, target)
  while (end !== fork) {
    node.disconnect(end)
    end = end.parent as BlockEntry
  }
  for (let height = fork.height + 1; height <= target.height; height += 1) {
    if (!connect(node, target.ancestor(height))) return false
  }
  return true
}

/** The best stored valid block. Ties go to `preferred`, then to the earliest arrival. */
function bestCandidate(node: Nakamoto, preferred: BlockEntry): BlockEntry {
  let best = node.marks.has(preferred.id) ? node.index.genesis : preferred
  for (const { id } of node.blocks) {
    if (node.marks.has(id)) continue
    const entry = node.entry(id)
    if (node.isBetter(entry, best)) best = entry
  }
  return best
}

/**
 * Connects the next block of a branch.
 * @returns false if the block fails to connect, in which case it is marked invalid
 */
function connect(node: Nakamoto, entry: BlockEntry): boolean {
  if (connectCoins(node, entry, node.bodyOf(entry) as Block) !== undefined) {
    markInvalid(node, entry)
    return false
  }
  activateSideBlock(node, entry)
  return true
}

/** Appends a stored block to the active chain. */
function activateSideBlock(node: Nakamoto, entry: BlockEntry): void {
  entry.arrivalHint = node.sideBlocks.get(entry.id) as number
  node.sideBlocks.delete(entry.id)
  node.activeChain.push(entry.id)
}

/** Rebuilds the active chain and the UTXO set from the stored blocks at startup. */
export function restoreActiveChain(node: Nakamoto): void {
  // A host may restore the durable fields without replaying the records.
  for (const [index, { id }] of node.blocks.entries()) node.sideBlocks.set(id, index + 1)
  const { tip } = node
  const { genesis, noCoins } = node.index
  node.bestHeader = genesis.id
  node.coins = noCoins
  node.activeChain.push(genesis.id)
  for (let height = 1; height <= tip.height; height += 1) {
    const entry = tip.ancestor(height)
    reconnectCoins(node, entry, node.bodyOf(entry) as Block)
    activateSideBlock(node, entry)
  }
}

// Invalid blocks.

/** Marks a block and its descendants invalid. Headers without blocks are dropped. */
function markInvalid(
  node: Nakamoto,
  entry: BlockEntry,
  as: 'invalid' | 'invalid by order' = 'invalid',
): void {
  mark(node, entry, as)
  if (as === 'invalid') penalizeAnnouncers(node, entry)
  for (const { id } of node.blocks) {
    const other = node.entry(id)
    if (other !== entry && other.descendsFrom(entry)) mark(node, other, 'on an invalid block')
  }
  node.forgetHeaders((id) => node.entry(id).descendsFrom(entry))
  repairBestHeader(node)
}

function mark(
  node: Nakamoto,
  entry: BlockEntry,
  as: 'invalid' | 'invalid by order' | 'on an invalid block',
): void {
  if (node.marks.get(entry.id) === as) return
  node.record({ kind: 'mark', block: entry.id, as })
}

/** Marks a block invalid at a client's request (`invalidateblock`). */
export function invalidate(node: Nakamoto, entry: BlockEntry): void {
  const wasActive = node.isActive(entry)
  markInvalid(node, entry, 'invalid by order')
  if (wasActive) activate(node, bestCandidate(node, entry.parent as BlockEntry))
}

/** Clears the invalid mark of a block, its ancestors and its descendants (`reconsiderblock`). */
export function reconsider(node: Nakamoto, id: Identifier): void {
  const entry = node.entryOf(id)
  for (const marked of [...node.marks.keys()].sort()) {
    if (marked === id || (entry !== undefined && isRelated(node, entry, marked))) {
      node.record({ kind: 'mark', block: marked, as: 'not invalid' })
    }
  }
  activateBest(node)
}

function isRelated(node: Nakamoto, entry: BlockEntry, marked: Identifier): boolean {
  const other = node.entryOf(marked)
  return other !== undefined && (other.descendsFrom(entry) || entry.descendsFrom(other))
}
