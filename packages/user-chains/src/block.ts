import { prototypeThatRefuses } from '@quorate/primitives/unknown-names'
import type { NodeId } from '@quorate/protocol-api'
import { countOperations } from './budget.ts'

/** A block, as the rules of a chain see it. Each block is one object, so `===` compares blocks. */
export interface Block {
  /**
   * The previous block. The genesis block is its own parent, so a rule can follow `parent` without checking for the
   * start of the chain.
   */
  readonly parent: Block
  /** The block's height, which is 0 for the genesis block. */
  readonly height: number
  /** The node that mined or signed the block. It is -1 for the genesis block. */
  readonly maker: NodeId
  /** The timestamp that the block's maker claims, in whole milliseconds since the genesis block. */
  readonly timeMs: number
  /** The block's difficulty, as the rule `difficulty` computed it. It is 1 for the genesis block. */
  readonly difficulty: number
  /** The sum of the difficulties of this block and its ancestors, without the genesis block. */
  readonly work: number
  /** The block's hash, as a uniformly distributed number in [0, 1). */
  readonly hash: number
  /** The stale blocks that this block cites. They are not on this block's own chain. */
  readonly uncles: readonly Block[]
  /** The ancestor that is `steps` blocks back, or the genesis block if the chain is shorter than that. */
  ancestor(steps: number): Block
  /** This block and its ancestors, newest first: at most `count` blocks, and never the genesis block. */
  latest(count: number): Block[]
  /** The last block that is on the chains of both blocks. It may be this block or `other` itself. */
  commonAncestor(other: Block): Block
}

export const noBlocks: readonly never[] = Object.freeze([])

/** The one implementation of `Block`. `data` is what its user keeps with each block. */
export class LinkedBlock<Data = unknown> implements Block {
  declare readonly parent: LinkedBlock<Data>
  readonly height: number
  readonly maker: NodeId
  timeMs: number
  difficulty: number
  work: number
  readonly hash: number
  uncles: readonly LinkedBlock<Data>[] = noBlocks
  /** Undefined for a block that is only being considered. */
  data: Data | undefined = undefined
  /** An ancestor that makes `ancestor` logarithmic (Myers, "An applicative random-access stack", 1983). */
  private readonly jump: LinkedBlock<Data>
  private readonly previous: LinkedBlock<Data>
  /** The difficulty of the block's children, if it depends on neither their maker nor their timestamp. 0 if unknown. */
  nextDifficulty = 0

  /** A rule may walk a long window through `parent`, so each read counts. As an own member, it survives `{ ...block }`. */
  private static readonly parentMember = {
    enumerable: true,
    get(this: LinkedBlock) {
      countOperations(1)
      return this.previous
    },
  }

  constructor(
    parent: LinkedBlock<Data> | undefined,
    maker: NodeId,
    timeMs: number,
    difficulty: number,
    hash: number,
  ) {
    this.previous = parent ?? this
    Object.defineProperty(this, 'parent', LinkedBlock.parentMember)
    this.height = parent ? parent.height + 1 : 0
    this.maker = maker
    this.timeMs = timeMs
    this.difficulty = difficulty
    this.work = parent ? parent.work + difficulty : 0
    this.hash = hash
    const jump = parent?.jump
    const isEven = jump && parent.height - jump.height === jump.height - jump.jump.height
    this.jump = isEven ? jump.jump : this.previous
  }

  static genesis<Data>(data: Data): LinkedBlock<Data> {
    const block = new LinkedBlock<Data>(undefined, -1, 0, 1, 0)
    block.data = data
    return block
  }

  ancestor(steps: number): LinkedBlock<Data> {
    if (!Number.isInteger(steps)) throw new RangeError(`ancestor(${steps}) needs a whole number`)
    const height = Math.max(0, this.height - steps)
    if (height >= this.height) return this
    countOperations(1)
    let block = this.previous
    while (block.height > height) block = block.jump.height >= height ? block.jump : block.previous
    return block
  }

  latest(count: number): LinkedBlock<Data>[] {
    if (!(count >= 0)) throw new RangeError(`latest(${count}) needs a number of blocks`)
    const blocks: LinkedBlock<Data>[] = []
    let block = this.ancestor(0)
    for (; blocks.length < count && block.height > 0; block = block.previous) blocks.push(block)
    countOperations(blocks.length)
    return blocks
  }

  commonAncestor(other: Block): LinkedBlock<Data> {
    let one = this.ancestor(this.height - other.height)
    let two = (other as LinkedBlock<Data>).ancestor(other.height - this.height)
    while (one !== two) {
      const isFar = one.jump !== two.jump
      one = isFar ? one.jump : one.previous
      two = isFar ? two.jump : two.previous
    }
    return one
  }

  /** Whether this block is on the chain that ends in `tip`. */
  leadsTo(tip: LinkedBlock<Data>): boolean {
    return tip.ancestor(tip.height - this.height) === this
  }
}

const memberNames: readonly (keyof Block)[] = [
  'parent',
  'height',
  'maker',
  'timeMs',
  'difficulty',
  'work',
  'hash',
  'uncles',
  'ancestor',
  'latest',
  'commonAncestor',
]

// A misspelt member would silently be undefined, and a comparison with that is always false.
Object.setPrototypeOf(
  LinkedBlock.prototype,
  prototypeThatRefuses(
    (name, known) => `a block has no ${name}: its members are ${known}`,
    () => [...memberNames],
  ),
)
