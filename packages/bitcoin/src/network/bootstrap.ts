import { Block, decodeHeader, encodeHeader, fast, targetText } from '@quorate/bitcoin-rules'
import { Miner } from '@quorate/cluster/mining/miner'
import { fromHex } from '@quorate/protocol-api'
import { systemSeconds } from '../node/node-clock.ts'
import { defaultSpacingSeconds, draftGenesis } from './genesis.ts'
import { defaultHashesPerSecond } from './hash-rate.ts'
import { keyOfSeed } from './node-key.ts'
import { createNode, createStoredNode, newSeed, openStoredNode } from './stored-node.ts'

interface InitialNode {
  readonly name: string
  readonly directory: string
}

export interface BootstrapOptions {
  readonly initialNodes: readonly InitialNode[]
  readonly targetSpacingSeconds?: number | undefined
  readonly signal?: AbortSignal | undefined
  readonly onProgress?: ((blocks: number, total: number) => void) | undefined
}

/** Finds the proof of work for a header. */
type Solve = (header: Uint8Array) => Promise<Uint8Array>

/**
 * Creates a network, and a directory for each initial node. The initial nodes take turns to mine the first blocks, unthrottled,
 * until all have the same number of rewards and can spend one.
 * @returns the hash of the genesis block
 */
export async function bootstrapNetwork(options: BootstrapOptions): Promise<string> {
  const initialNodes = options.initialNodes.map((initial) => ({ ...initial, seed: newSeed() }))
  const { genesis, blocks } = await withMiner(options.signal, (solve) =>
    mineFirstBlocks(initialNodes, solve, options),
  )
  for (const { name, directory, seed } of initialNodes) {
    createStoredNode(directory, genesis, seed)
    const stored = await openStoredNode(directory)
    for (const block of blocks) stored.node.submitBlock(block)
    await stored.node.settled()
    stored.save({ name, hasChain: true })
    await stored.close()
  }
  return genesis.id
}

async function mineFirstBlocks(
  initialNodes: readonly (InitialNode & { readonly seed: string })[],
  solve: Solve,
  { targetSpacingSeconds = defaultSpacingSeconds, onProgress }: BootstrapOptions,
): Promise<{ readonly genesis: Block; readonly blocks: readonly Block[] }> {
  const rounds = 1 + Math.ceil(fast.coinbaseMaturity / initialNodes.length)
  const turns = Array.from({ length: rounds }, () => initialNodes).flat()
  const hashesPerBlock = initialNodes.length * defaultHashesPerSecond * targetSpacingSeconds
  const draft = draftGenesis(targetSpacingSeconds, hashesPerBlock, systemSeconds())
  onProgress?.(0, turns.length)
  const genesis = new Block(
    decodeHeader(await solve(encodeHeader(draft.header))),
    draft.transactions,
  )
  const node = createNode(genesis, newSeed())
  const { host, machine } = node
  node.start()
  for (const { name, seed } of turns) {
    machine.policy.name = name
    const payTo = keyOfSeed(seed).scriptPubKey
    const header = await solve(host.step(() => machine.template({ payTo })))
    host.step(() => machine.mined(header))
    onProgress?.(node.tip.height, turns.length)
  }
  return { genesis, blocks: machine.blocks }
}

async function withMiner<T>(
  signal: AbortSignal | undefined,
  act: (solve: Solve) => Promise<T>,
): Promise<T> {
  let job: { resolve(header: Uint8Array): void; reject(error: unknown): void } | undefined
  const miner = new Miner({
    finished: (header) =>
      header ? job?.resolve(header) : job?.reject(new Error('no nonce meets the target')),
    failed: (error) => job?.reject(error),
  })
  const abort = () => job?.reject(signal?.reason)
  const solve: Solve = (header) =>
    new Promise((resolve, reject) => {
      signal?.throwIfAborted()
      job = { resolve, reject }
      miner.work(header, fromHex(targetText(decodeHeader(header).bits)))
    })
  signal?.addEventListener('abort', abort)
  try {
    return await act(solve)
  } finally {
    signal?.removeEventListener('abort', abort)
    await miner.close()
  }
}
