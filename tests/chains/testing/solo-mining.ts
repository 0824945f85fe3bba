// Few random patterns of timestamps are time warps. This model takes a tenth of the time of a simulated run, so it
// chooses the patterns that are worth a run. It never decides whether an attack has succeeded.
import type { Block, ChainDeclaration, ChainView, MiningPolicy } from 'quorate'

/** A block of a chain without forks. */
class SoloBlock implements Block {
  readonly maker = 0
  readonly hash = 0.5
  readonly uncles = []
  readonly height: number
  readonly parent: Block
  timeMs = 0
  difficulty = 1
  work = 0
  readonly #chain: readonly Block[]

  /** @param chain the earlier blocks, by height */
  constructor(chain: readonly Block[]) {
    this.#chain = chain
    this.height = chain.length
    this.parent = chain.at(-1) ?? this
  }

  ancestor(steps: number): Block {
    return this.#chain[Math.max(0, this.height - Math.max(0, steps))] ?? this
  }

  latest(count: number): Block[] {
    const blocks: Block[] = []
    for (let steps = 0; steps < Math.min(count, this.height); steps++)
      blocks.push(this.ancestor(steps))
    return blocks
  }

  commonAncestor(other: Block): Block {
    return other.height < this.height ? other : this
  }
}

/** A difficulty above this slows an attacker down so much that the honest miners replace its branch. */
const maxDifficulty = 20
/** Below this mean difficulty, a chain has clearly lost its pace. */
const minDifficulty = 0.01
const meanBlocks = 100

/** The least mean difficulty of 100 consecutive blocks, if a miner with the policy makes every block in its mean time. */
export function leastSoloDifficulty(
  rules: ChainDeclaration,
  parameters: ChainView['parameters'],
  policy: MiningPolicy,
  blocks: number,
): number {
  const chain: Block[] = []
  chain.push(new SoloBlock(chain))
  const view = {
    nodes: 2,
    maker: 0,
    parameters,
    nowMs: 0,
    children: () => [],
    receivedAtMs: () => 0,
  }
  let least = Number.POSITIVE_INFINITY
  while (chain.length <= blocks && least > minDifficulty) {
    const block = new SoloBlock(chain)
    const { parent } = block
    view.nowMs += Math.ceil(parent.difficulty * (parameters.intervalMs as number))
    stampNear(block, policy.timeMs?.(parent, view) ?? view.nowMs, rules, view)
    block.difficulty = rules.difficulty?.(parent, { ...view, timeMs: block.timeMs }) ?? 1
    if (!(block.difficulty > 0 && block.difficulty < maxDifficulty)) break
    block.work = parent.work + block.difficulty
    chain.push(block)
    if (block.height >= meanBlocks)
      least = Math.min(least, (block.work - block.ancestor(meanBlocks).work) / meanBlocks)
  }
  return least
}

/** Gives the block the valid timestamp that is nearest to the wanted timestamp. */
function stampNear(
  block: SoloBlock,
  wantedMs: number,
  rules: ChainDeclaration,
  view: ChainView,
): void {
  const isValidAt = (timeMs: number) => {
    block.timeMs = timeMs
    return rules.valid?.(block, view) ?? true
  }
  if (isValidAt(wantedMs)) return
  let validMs = isValidAt(view.nowMs) ? view.nowMs : block.parent.timeMs + 1
  let invalidMs = wantedMs
  while (Math.abs(invalidMs - validMs) > (view.parameters.intervalMs as number) / 100) {
    const middleMs = Math.round((validMs + invalidMs) / 2)
    if (isValidAt(middleMs)) validMs = middleMs
    else invalidMs = middleMs
  }
  block.timeMs = validMs
}
