import type { NodeId } from '@quorate/protocol-api'
import type { LinkedBlock } from './block.ts'
import type { ChainView } from './declaration.ts'
import { RuleError, type Rules } from './rules.ts'
import type { TimestampLimits } from './timestamp-limit.ts'

const maxDelayMs = 86_400_000

/** The block that an honest miner would find now. */
export function honestBlock<Data>(
  rules: Rules,
  parent: LinkedBlock<Data>,
  maker: NodeId,
  view: ChainView,
  hash: number,
): LinkedBlock<Data> {
  const block = rules.newBlock(parent, maker, view.nowMs, hash)
  block.uncles = rules.uncles(parent, view)
  stampHonestly(rules, block, view)
  return block
}

/**
 * Gives an honest miner's block a valid timestamp. The true time may be too early after another miner's lie, or
 * if the clocks differ. The block then gets the earliest later time at which it would be valid. If the rules limit the
 * time since earlier blocks, as Zcash's do, it gets the latest valid time instead.
 * @param limits saves calls of `valid`. A node does without, because its blocks must follow from its state alone
 * @throws RuleError if there is none
 */
export function stampHonestly(
  rules: Rules,
  block: LinkedBlock,
  view: ChainView,
  limits?: TimestampLimits,
): void {
  if (rules.valid(block, view)) return
  const { nowMs } = view
  const isValidAt = (timeMs: number, clockMs = Math.max(timeMs, nowMs)) => {
    rules.stamp(block, timeMs)
    return rules.valid(block, rules.viewAt(clockMs, view))
  }
  // Most rules ask only for a time after the parent's.
  const { parent } = block
  const parentMs = parent.timeMs
  if (parentMs >= nowMs && !isValidAt(parentMs) && isValidAt(parentMs + 1)) return
  if (
    limits?.honest.guess(parent, nowMs, [nowMs, Number.MAX_SAFE_INTEGER], isValidAt) !== undefined
  )
    return
  const bounds =
    laterBounds(isValidAt, nowMs, parentMs) ?? earlierBounds(isValidAt, nowMs, parentMs)
  if (!bounds) {
    rules.stamp(block, nowMs)
    throw ownBlockRejected('valid', block)
  }
  let { invalidMs, validMs } = bounds
  while (Math.abs(validMs - invalidMs) > 1) {
    const middleMs = Math.floor((invalidMs + validMs) / 2)
    // After a date beyond 2^53 ms, no number may lie between the two.
    if (middleMs === validMs || middleMs === invalidMs) break
    if (isValidAt(middleMs)) validMs = middleMs
    else invalidMs = middleMs
  }
  if (validMs > nowMs) limits?.honest.learn(parent, nowMs, validMs)
  rules.stamp(block, validMs)
}

type TimeTest = (timeMs: number, clockMs?: number) => boolean

function laterBounds(isValidAt: TimeTest, nowMs: number, parentMs: number) {
  let [invalidMs, validMs] = [nowMs, nowMs + 1]
  while (!isValidAt(validMs)) {
    if (validMs > Math.max(nowMs, parentMs) + maxDelayMs) return undefined
    ;[invalidMs, validMs] = [validMs, 2 * validMs - nowMs]
  }
  return { invalidMs, validMs }
}

function earlierBounds(isValidAt: TimeTest, nowMs: number, parentMs: number) {
  // A rule that rejects the true time only because of the clock has a mistake, such as a wrong unit.
  if (isValidAt(nowMs, Number.MAX_SAFE_INTEGER)) return undefined
  const validMs = [parentMs + 1, parentMs].find((timeMs) => timeMs < nowMs && isValidAt(timeMs))
  return validMs === undefined ? undefined : { invalidMs: nowMs, validMs }
}

export function ownBlockRejected(rule: 'valid' | 'head', block: LinkedBlock): RuleError {
  const { height, timeMs, uncles, parent } = block
  const cited =
    uncles.length > 0 ? `, uncles at height ${uncles.map((one) => one.height).join(', ')}` : ''
  return new RuleError(
    `the rule ${rule} rejects an honest node's own block (height ${height}, timeMs ${timeMs} after its parent's ${parent.timeMs}${cited})`,
  )
}
