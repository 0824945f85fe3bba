import { judgeReceipt } from '@quorate/properties/chain/judge-receipt'
import {
  addFinalBlocks,
  type ChainOutput,
  type FinalBlock,
  follow,
  followCrash,
  isChainOutput,
  newChain,
  type ReportedChain,
} from '@quorate/properties/chain/reported-chain'
import { compared } from '@quorate/properties/compared'
import { equalBytes, type NodeId, type Protocol, type RequestId } from '@quorate/protocol-api'
import { examined } from '@quorate/protocol-api/contract/verdict'
import type { HistoryVariable, Observation } from './history.ts'
import { type Operation, sameRequest } from './linearizability.ts'
import { type Fail, type OutputHistory, outputHistory } from './output-history.ts'

interface NodeChain extends ReportedChain {
  /** By request: the blocks that the node had when the transaction arrived, and so cannot have it. */
  readonly older: { [request: number]: readonly string[] }
  /** A bit for each request that got a receipt naming a block. */
  receipts: number
}

/** Recorded in place of a violation of finality, where that is assumed. */
const brokenAssumption = 'assumption'

/** Blocks differ in difficulty, but no single one outweighs this many. */
const minBlocksAboveOne = 3

/** The safety properties of chains, as `properties/src/chain` defines them. */
export function chainOutputsHistory(
  protocol: Protocol,
  requests: readonly Operation[],
  byzantine: ReadonlySet<NodeId>,
  assumesFinality: boolean,
): HistoryVariable<OutputHistory<FinalBlock, NodeChain>> {
  const history = checkedOutputs(protocol, requests, byzantine, assumesFinality)
  if (!assumesFinality) return history
  const isExcluded = ({ faults }: OutputHistory<FinalBlock, NodeChain>) =>
    faults.some(({ property }) => property === brokenAssumption)
  const always = history.always.map((invariant): (typeof history.always)[number] => ({
    ...invariant,
    broken: (one) => (isExcluded(one) ? undefined : invariant.broken(one)),
    ...(invariant.property === 'finalised blocks agree' && {
      examined: () => ({
        count: 0,
        text: 'assumed, since it needs timely messages or is probabilistic',
      }),
    }),
  }))
  return { ...history, isExcluded, always }
}

function checkedOutputs(
  protocol: Protocol,
  requests: readonly Operation[],
  byzantine: ReadonlySet<NodeId>,
  assumesFinality: boolean,
) {
  const mines = protocol.family === 'proof-of-work'
  const note =
    mines && !assumesFinality
      ? ' (a world may delay a message for any time, so enough blocks can undo any depth)'
      : ''
  return outputHistory<FinalBlock, NodeChain>(byzantine, {
    properties: {
      'finalised blocks agree': ({ byNode }) =>
        compared(
          byNode.map((chain) => chain?.finalisedHeight ?? 0),
          'finalised block',
        ),
      'the head extends the finalised block': ({ first }) =>
        examined(first.filter(Boolean).length, 'finalised block'),
      'receipts are valid': ({ byNode }) => {
        const answered = requests.filter((_, i) =>
          byNode.some((chain) => chain && chain.receipts & (1 << i)),
        )
        return examined(answered.length, 'receipt', 'receipts that name a block')
      },
    },
    observes: ({ outputs, invoked, replies }) =>
      outputs.some(isChainOutput) || invoked !== undefined || replies.length > 0,
    update({ first, byNode }, step, fail) {
      const before = byNode[step.node] ?? { ...newChain(), older: {}, receipts: 0 }
      const { ids, undone, older } = before
      const chain = { ...before, ids: [...ids], undone: [...undone], older: { ...older } }
      if (step.isCrash) followCrash(chain)
      const failFinality = (property: string, flaw: string, isExcused: boolean) =>
        fail(assumesFinality && isExcused ? brokenAssumption : property, flaw + note)
      for (const output of step.outputs.filter(isChainOutput)) {
        const { finalisedHeight } = chain
        const flaw = follow(chain, output)
        if (flaw !== undefined)
          failFinality('the head extends the finalised block', flaw, mayBeHeavier(output, mines))
        const conflict =
          output.kind === 'finalised' &&
          addFinalBlocks(first, chain, finalisedHeight, (key) => ({ key }))
        if (conflict) failFinality('finalised blocks agree', conflict.flaw, true)
      }
      noteOlderBlocks(chain, before, step, requests)
      checkReceipts(chain, step, requests, protocol, fail)
      byNode[step.node] = reduced(chain, step, requests, protocol)
    },
  })
}

/** Whether a correct fork choice could have adopted this branch. */
function mayBeHeavier(output: ChainOutput, mines: boolean): boolean {
  if (output.kind !== 'adopted') return false
  return !mines || output.connected.length > 1 || output.disconnected < minBlocksAboveOne
}

const indexOf = (requests: readonly Operation[], id: RequestId) =>
  requests.findIndex(({ request }) => sameRequest(request, id))

/** @param before the node's chain before the step */
function noteOlderBlocks(
  chain: NodeChain,
  before: ReportedChain,
  { invoked }: Observation,
  requests: readonly Operation[],
): void {
  const index = invoked ? indexOf(requests, invoked) : -1
  const sent = requests[index]
  // A transaction that is sent twice may be in a block already.
  if (
    sent &&
    sent.kind !== 'other' &&
    requests.filter(({ body }) => equalBytes(body, sent.body)).length === 1
  )
    chain.older[index] ??= before.ids
}

function checkReceipts(
  chain: NodeChain,
  { replies, stateAfter }: Observation,
  requests: readonly Operation[],
  protocol: Protocol,
  fail: Fail,
): void {
  for (const { request, outcome } of replies) {
    const index = indexOf(requests, request)
    const { kind, body } = requests[index] ?? {}
    if (outcome.kind !== 'done' || !body || (kind !== 'included' && kind !== 'final')) continue
    // The steps of different nodes must commute, so the evidence is only that of this node.
    const { namesBlock, flaw } = judgeReceipt(
      protocol,
      { transaction: body, awaits: kind, result: outcome.result, node: stateAfter?.(), chain },
      {
        hasNamedBlock: chain.receipts !== 0,
        hasFinalised: chain.finalisedHeight > 0,
        isOtherNodesBlock: () => false,
        isOlder: (id) => chain.older[index]?.includes(id) ?? false,
      },
    )
    if (namesBlock) chain.receipts |= 1 << index
    if (flaw !== undefined) fail('receipts are valid', flaw)
  }
}

/** Forgets what no later check needs, so that fewer states differ. */
function reduced(
  chain: NodeChain,
  { stateAfter }: Observation,
  requests: readonly Operation[],
  { hasTransaction }: Protocol,
): NodeChain | undefined {
  if (chain.ids.length === 1 && chain.finalisedHeight === 0 && chain.undone.length === 0)
    return undefined
  if (chain.undone.length === 0) return chain
  const node = stateAfter?.()
  const mayGetReceipt = (id: string) =>
    requests.some(
      ({ kind, body }, index) =>
        kind !== 'other' &&
        ((node && hasTransaction?.(node, id, body)) ?? !chain.older[index]?.includes(id)),
    )
  const undone = [...new Set(chain.undone)].filter(
    (id) => !chain.ids.includes(id) && mayGetReceipt(id),
  )
  return { ...chain, undone: undone.sort() }
}
