interface Block {
  readonly id: string
  readonly height: number
}

/** The chain of one node, which may change while it is read. */
export interface NodeChain {
  readonly name: string
  /** Undefined while the chain has only the genesis block. */
  readonly head: Block | undefined
  /** The ids of the blocks that the chain now has at these heights, by height. */
  idsAt(heights: readonly number[]): Promise<ReadonlyMap<number, string>>
}

/** The nodes whose heads are on one branch of a fork. */
interface Side {
  /** The highest of their heads. */
  readonly head: Block
  readonly nodes: readonly string[]
}

export interface ChainComparison {
  /** `height` is that of the last block that all sides share. Null if all heads are on one chain. */
  readonly fork: { readonly height: number; readonly sides: readonly Side[] } | null
  /** The nodes whose head is an ancestor of another node's head. */
  readonly behind: readonly string[]
}

type StartedChain = NodeChain & { readonly head: Block }

/** How many heights one step of the search for the fork compares. */
const heightsPerStep = 32

class UnreadableChainError extends Error {}

/**
 * Tells a fork from nodes that are only behind.
 * @returns undefined if a node does not report its blocks, or has undone its head meanwhile
 */
export async function compareChains(
  chains: readonly NodeChain[],
): Promise<ChainComparison | undefined> {
  try {
    return await compare(chains)
  } catch (error) {
    if (error instanceof UnreadableChainError) return undefined
    throw error
  }
}

async function compare(chains: readonly NodeChain[]): Promise<ChainComparison> {
  const started = chains.filter((chain): chain is StartedChain => chain.head !== undefined)
  // A tip is a head that no other head extends. Each tip has the chains that are a part of its own.
  const tips = new Map<StartedChain, NodeChain[]>()
  for (const chain of started.toSorted((a, b) => b.head.height - a.head.height)) {
    if ([...tips.values()].some((parts) => parts.includes(chain))) continue
    tips.set(chain, await partsOf(chain, chains))
  }
  const tipsOf = (chain: NodeChain) =>
    [...tips.keys()].filter((tip) => tips.get(tip)?.includes(chain))
  const behind = chains
    .filter((chain) => tipsOf(chain).some((tip) => tip.head.id !== chain.head?.id))
    .map(({ name }) => name)
  if (tips.size < 2) return { fork: null, behind }
  // A node whose head is before the fork has not chosen a side.
  const sides = [...tips].map(([{ head }, parts]) => ({
    head,
    nodes: parts.filter((chain) => tipsOf(chain).length === 1).map(({ name }) => name),
  }))
  return { fork: { height: await lastSharedHeight([...tips.keys()]), sides }, behind }
}

/** The chains whose heads are on the chain of `tip`, including itself. */
async function partsOf(tip: StartedChain, chains: readonly NodeChain[]): Promise<NodeChain[]> {
  const lower = chains.flatMap(({ head }) =>
    head && head.height < tip.head.height ? head.height : [],
  )
  const ids = lower.length > 0 ? await read(tip, [...new Set(lower)]) : undefined
  return chains.filter(
    ({ head }) => !head || head.id === tip.head.id || ids?.get(head.height) === head.id,
  )
}

/** A block identifies its ancestors, so chains that agree at one height also agree below it. */
async function lastSharedHeight(tips: readonly StartedChain[]): Promise<number> {
  let shared = 0
  let differing = tips.reduce((min, { head }) => Math.min(min, head.height), Infinity)
  while (differing - shared > 1) {
    const step = Math.ceil((differing - shared) / heightsPerStep)
    const heights: number[] = []
    for (let height = shared + step; height < differing; height += step) heights.push(height)
    const ids = await Promise.all(tips.map((tip) => read(tip, heights)))
    const isShared = (height: number) => new Set(ids.map((one) => one.get(height))).size === 1
    shared = heights.findLast(isShared) ?? shared
    differing = heights.find((height) => !isShared(height)) ?? differing
  }
  return shared
}

/** Also asks for the head, since the other blocks are its ancestors only if the chain still has it. */
async function read({ head, idsAt }: StartedChain, heights: readonly number[]) {
  const ids = await idsAt([head.height, ...heights])
  const isComplete = ids.get(head.height) === head.id && heights.every((height) => ids.has(height))
  if (!isComplete) throw new UnreadableChainError()
  return ids
}
