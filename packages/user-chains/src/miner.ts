import { encodeCompact, workOf } from '@quorate/bitcoin-rules/difficulty'
import { digestBytes } from '@quorate/primitives/sha256'
import {
  equalBytes,
  int,
  microsPerMillisecond,
  natural,
  option,
  struct,
  withFields,
} from '@quorate/protocol-api'
import type { ChainView } from './declaration.ts'
import { Content, digestOf, idOfHeader, type NodeBlock, SealedBlock } from './messages.ts'
import { stampHonestly } from './own-block.ts'
import { type ChainTimer, RulesNode } from './rules-node.ts'

/** The expected hashes at difficulty 1. They cost a real miner little, and leave the difficulty room to fall. */
export const hashesPerBlock = 4_096
const headerBytes = 80
const easiestTarget = (1n << 256n) - 1n
/** Limits the timers if the target changes all the time. A timestamp is then early by at most this part of an interval. */
const maxUpdatesPerInterval = 50

export const expectedHashes = (nBits: number) => Number(workOf(nBits))

function bitsOf(difficulty: number): number {
  const hashes = difficulty * hashesPerBlock
  return encodeCompact(
    hashes <= 1 ? easiestTarget : BigInt(Math.ceil(Number(easiestTarget) / hashes)),
  )
}

/** A node of a mined chain. The header begins with the digest of the block's content, and ends with the host's nonce. */
export class Miner extends withFields(RulesNode, {
  /** The content of the latest template. */
  candidate: option(Content),
  /** If the difficulty depends on the block's timestamp: the target that is being mined at, and a timestamp that has it. */
  target: option(struct({ bits: natural, timeMs: int })),
}) {
  get minesOn(): NodeBlock {
    return this.head
  }

  override extend(): void {
    const { host, minesOn, nowMs, rules } = this
    const difficulty = rules.uncheckedDifficulty(minesOn, host.self, nowMs)
    if (rules.hasReadTimestamp && rules.readsTimestamp(minesOn, host.self, nowMs))
      return this.followTarget()
    if (this.target) host.cancelTimer('update target')
    this.target = undefined
    host.mine(bitsOf(difficulty))
  }

  override timeout(timer: ChainTimer): void {
    if (timer === 'update target') this.extend()
    else super.timeout(timer)
  }

  /** Chooses the uncles and the timestamp of the next block. */
  complete(block: NodeBlock, view: ChainView): void {
    block.uncles = this.rules.uncles(block.parent, view)
    stampHonestly(this.rules, block, view)
  }

  override template(): Uint8Array {
    const block = this.nextBlockAt(this.nowMs)
    this.candidate = this.fitToTarget(block) ? this.contentOf(block) : undefined
    const header = new Uint8Array(headerBytes)
    if (this.candidate) header.set(digestOf(this.candidate))
    return header
  }

  override mined(header: Uint8Array): void {
    const { candidate } = this
    // A real miner may finish an earlier template, or this one just after the head has changed.
    if (candidate?.parent !== this.minesOn.data?.id || !commitsTo(header, candidate)) return
    this.candidate = undefined
    this.made(SealedBlock({ id: idOfHeader(header), ...candidate, seal: header }))
  }

  override isSealed(block: SealedBlock, difficulty: number): boolean {
    const { id, seal } = block
    if (seal.length !== headerBytes || !commitsTo(seal, block)) return false
    return id === idOfHeader(seal) && this.host.verifyWork(id, bitsOf(difficulty))
  }

  private nextBlockAt(nowMs: number): NodeBlock {
    const block = this.rules.newBlock(this.minesOn, this.host.self, nowMs, 0.5)
    this.complete(block, this.view(nowMs))
    return block
  }

  /** Mines at the target of a block that is found now, and sets a timer for when that target changes. */
  private followTarget(): void {
    const { host, nowMs, rules } = this
    const { difficulty, timeMs } = this.nextBlockAt(nowMs)
    const bits = bitsOf(difficulty)
    const lastsFor = (delayMs: number) =>
      bitsOf(this.nextBlockAt(nowMs + delayMs).difficulty) === bits
    let [sameMs, delayMs] = [
      Math.ceil(rules.intervalMs / maxUpdatesPerInterval),
      Math.ceil(rules.intervalMs),
    ]
    if (!lastsFor(sameMs)) delayMs = sameMs
    else if (lastsFor(delayMs)) sameMs = delayMs
    while (delayMs - sameMs > 1) {
      const middleMs = Math.floor((sameMs + delayMs) / 2)
      if (lastsFor(middleMs)) sameMs = middleMs
      else delayMs = middleMs
    }
    this.target = { bits, timeMs }
    host.mine(bits)
    host.setTimer('update target', delayMs * microsPerMillisecond)
  }

  /**
   * The work proves only the target that was mined at. If the block's timestamp needs another, because the timer has not
   * fired yet, the block gets the timestamp of that target. Returns false if the rules no longer accept it.
   */
  private fitToTarget(block: NodeBlock): boolean {
    const { target, rules } = this
    if (!target || bitsOf(block.difficulty) === target.bits) return true
    rules.stamp(block, target.timeMs)
    return rules.valid(block, this.view(Math.max(this.nowMs, target.timeMs)))
  }
}

function commitsTo(header: Uint8Array, content?: Content | SealedBlock): content is Content {
  return content !== undefined && equalBytes(header.subarray(0, digestBytes), digestOf(content))
}
