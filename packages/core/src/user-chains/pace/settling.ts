import { LinkedBlock } from '../block.ts'
import { nextBlockTimeMs } from '../next-block-time.ts'
import type { Rules } from '../rules.ts'
import { evenEffortAt } from './efforts.ts'

/** Twenty of Bitcoin's periods. A rule must settle within the first half. */
export const settlingProbeBlocks = 40_320
/** What is left of the hash power. Withholding wastes about as much. */
const remainingPower = 0.6
const tolerance = 0.003

/**
 * How many blocks the difficulty takes to settle after a loss of hash power. Each block comes after exactly its
 * expected time, so there is no noise to see through. A rule that reads the block's timestamp reacts to the spread of
 * the waits as well, so it gets a fixed sequence of short and long ones.
 * @returns 0 if the difficulty does not react, and undefined if it keeps changing
 */
export function settlingBlocksOf(rules: Rules): number | undefined {
  const difficulties: number[] = []
  let head = LinkedBlock.genesis(undefined)
  for (let nowMs = 0; head.height < settlingProbeBlocks; ) {
    const difficultyAt = (atMs: number) =>
      rules.difficulty(head, 1, Math.max(head.timeMs + 1, Math.round(atMs)))
    let difficulty = difficultyAt(nowMs)
    if (difficulty < 1e-9 || difficulty > 1e9) return undefined
    if (rules.hasReadTimestamp) {
      const effort = evenEffortAt(head.height)
      nowMs = nextBlockTimeMs(
        (atMs) => remainingPower / difficultyAt(atMs),
        nowMs,
        effort,
        rules.intervalMs,
      )
      difficulty = difficultyAt(nowMs)
    } else nowMs += (difficulty * rules.intervalMs) / remainingPower
    difficulties.push(difficulty)
    head = new LinkedBlock(head, 1, Math.max(head.timeMs + 1, Math.round(nowMs)), difficulty, 0.5)
  }
  const quarter = settlingProbeBlocks / 4
  const workOf = (last: LinkedBlock) => last.work - last.ancestor(quarter).work
  if (Math.abs(workOf(head) / workOf(head.ancestor(quarter)) - 1) > 0.02) return undefined
  // A rule that adjusts in steps ends in a cycle, not at one value.
  const late = difficulties.slice(-2 * quarter).sort((a, b) => a - b)
  const [low, high] = [
    (late[0] as number) / (1 + tolerance),
    (late.at(-1) as number) * (1 + tolerance),
  ]
  return difficulties.findLastIndex((one) => one < low || one > high) + 1
}
