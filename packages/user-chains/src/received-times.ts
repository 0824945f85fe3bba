import {
  durable,
  type Infer,
  int,
  map,
  type ParameterDeclarations,
  parameterValues,
  text,
  union,
  withFields,
} from '@quorate/protocol-api'
import { type Block, LinkedBlock } from './block.ts'
import type { ChainDeclaration } from './declaration.ts'
import {
  type ChainRecord,
  idOf,
  type NodeBlock,
  recordKinds,
  SealedBlock,
  sealedOf,
} from './messages.ts'
import { RuleError, Rules } from './rules.ts'
import type { RulesNode } from './rules-node.ts'

// A node stores when it received each block only if its chain reads `receivedAtMs`. The times would give the model
// checker many more states. And another field or kind of record would change the trace of every run with a given seed.

/** The new kind is the last, so a node can still read a log that has no times. */
const TimedRecord = union({
  ...recordKinds,
  received: { block: SealedBlock, head: text, atMs: int },
})

/** Adds the times at which the node received its blocks to its state and its log. */
export function withReceivedTimes<Class extends typeof RulesNode>(base: Class): Class {
  class TimedNode extends withFields(base as typeof RulesNode, {
    receivedMs: durable(map(text, int)),
  }) {
    override recordBlock(block: NodeBlock, head: NodeBlock): void {
      const record = {
        kind: 'received',
        block: sealedOf(block),
        head: idOf(head),
        atMs: this.nowMs,
      }
      this.record(record as unknown as ChainRecord)
    }

    override apply(given: ChainRecord): void {
      const record = given as Infer<typeof TimedRecord>
      if (record.kind !== 'received') return super.apply(record)
      this.receivedMs.set(record.block.id, record.atMs)
      super.apply({ kind: 'block', block: record.block, head: record.head })
    }

    override receivedAtMs(block: NodeBlock, nowMs: number): number {
      const id = block.data?.id ?? ''
      // The genesis block has no stored time, nor has a block from before the rules began to read it.
      return (
        this.receivedMs.get(id) ??
        (block.height === 0 || this.blocks.has(id) ? block.timeMs : nowMs)
      )
    }
  }
  return Object.assign(TimedNode, {
    schema: { ...base.schema, record: TimedRecord },
  }) as unknown as Class
}

/** Whether a rule or a policy names `receivedAtMs`, or a rule calls it through another function in a trial fork. */
export function readsReceivedTimes(
  chain: ChainDeclaration,
  parameters: ParameterDeclarations,
): boolean {
  const members = [chain, ...Object.values(chain.policies ?? {})].flatMap(Object.values)
  if (members.some((one) => typeof one === 'function' && String(one).includes('receivedAtMs')))
    return true
  return callsInTrialFork(new Rules(chain, chain.defaultNodes ?? 4, parameterValues(parameters)))
}

/** The length of the branch that the trial replaces. */
const trialBlocks = 32

function callsInTrialFork(rules: Rules): boolean {
  let isCalled = false
  const children = new Map<Block, Block[]>()
  const genesis = LinkedBlock.genesis(undefined)
  const view = rules.viewAt((trialBlocks + 1) * rules.intervalMs, {
    children: (block) => children.get(block) ?? [],
    receivedAtMs(block) {
      isCalled = true
      return block.timeMs
    },
  })
  let head = genesis
  try {
    for (const length of [trialBlocks, trialBlocks + 1])
      for (let block = genesis; block.height < length; ) {
        const [parent, height] = [block, block.height + 1]
        block = new LinkedBlock(parent, height % rules.nodes, height * rules.intervalMs, 1, 0.5)
        rules.uncles(parent, view)
        rules.signAtMs(parent, view, block.maker, () => 0.5)
        rules.valid(block, view)
        children.set(parent, [...view.children(parent), block])
        head = rules.head(head, block, view)
        rules.final(head, view)
      }
  } catch (error) {
    // These blocks need not be valid, so a rule may fail on them. A run reports a failure on real blocks.
    if (!(error instanceof RuleError)) throw error
  }
  return isCalled
}
