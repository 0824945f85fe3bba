import { Block, decodeHeader, encodeHeader } from '@quorate/bitcoin-rules'
import { defaultSpacingSeconds, draftGenesis } from '../network/genesis.ts'
import type { ChainNode } from '../network/network-machine.ts'
import { createStoredNode, openStoredNode } from '../network/stored-node.ts'
import { systemSeconds } from '../node/node-clock.ts'
import { findNonce } from '../node/regtest-machine.ts'

interface BackdatedOptions {
  readonly directory: string
  readonly name: string
  readonly height: number
  readonly targetSpacingSeconds?: number
  /** The age of the last block. */
  readonly ageSeconds?: number
}

/** Blocks that take this many target spacings keep the easiest difficulty. */
const slowdown = 2

/** Creates one initial node's directory with a long chain, whose blocks were slow enough to keep the easiest difficulty. */
export async function bootstrapBackdated(options: BackdatedOptions): Promise<void> {
  const {
    directory,
    name,
    height,
    targetSpacingSeconds = defaultSpacingSeconds,
    ageSeconds = 0,
  } = options
  const time = systemSeconds() - ageSeconds - height * slowdown * targetSpacingSeconds
  const draft = draftGenesis(targetSpacingSeconds, 2, time)
  const header = encodeHeader(draft.header)
  findNonce(header)
  createStoredNode(directory, new Block(decodeHeader(header), draft.transactions))
  await extendBackdated(directory, name, height)
}

/** Adds slow blocks to the chain of a node that is not running. */
export async function extendBackdated(
  directory: string,
  name: string,
  blocks: number,
): Promise<void> {
  let time = 0
  const { node, key, save, close } = await openStoredNode(directory, () => time)
  Object.assign(node.machine.policy, { name, order: () => ({ payTo: key.scriptPubKey }) })
  for (let i = 0; i < blocks; i += 1) {
    time = node.tip.header.time + slowdown * node.chain.targetSpacingSeconds
    mineAtOnce(node)
    if (node.tip.height % 1_000 === 0) await node.settled()
  }
  save({ name, hasChain: true })
  await close()
}

/** Mines the block that the node's miner would, on this thread. */
export function mineAtOnce({ host, machine }: ChainNode): void {
  host.step(() => {
    const header = machine.template()
    findNonce(header)
    machine.mined(header)
  })
}
