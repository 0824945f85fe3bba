import { blockText } from '../../checkers/chain/block-text.ts'
import {
  blockNamedBy,
  type ChainOutput,
  follow,
  isChainOutput,
  type ReportedChain,
  receiptFlaw,
} from '../../checkers/chain/reported-chain.ts'
import { compared } from '../../checkers/compared.ts'
import { equalBytes, type NodeId, type Protocol, type RequestId } from '../../model/index.ts'
import { examined } from '../../model/verdict.ts'
import type { HistoryVariable, Observation } from './history.ts'
import { type Operation, sameRequest } from './linearizability.ts'
import { type Fail, type OutputHistory, outputHistory } from './output-history.ts'

interface NodeChain extends ReportedChain {
  /** By request: the blocks that the node had when the transaction arrived, and so cannot have it. */
  readonly older: { [request: number]: readonly string[] }
  /** A bit for each request that got a receipt naming a block. */
  receipts: number
}

interface FinalBlock {
  readonly key: string
}

/** Recorded in place of a violation of finality, where that is assumed. */
const brokenAssumption = 'assumption'

/** Blocks differ in difficulty, but no single one outweighs this many. */
const minBlocksAboveOne = 3

/** The safety properties of chains. */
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
      'receipts are true': ({ byNode }) => {
        const answered = requests.filter((_, i) =>
          byNode.some((chain) => chain && chain.receipts & (1 << i)),
        )
        return examined(answered.length, 'receipt', 'receipts that name a block')
      },
    },
    observes: ({ outputs, invoked, replies }) =>
      outputs.some(isChainOutput) || invoked !== undefined || replies.length > 0,
    update({ first, byNode }, step, fail) {
      // Bitcoin's nodes do not output their chain again after a restart.
      if (step.isCrash && !mines) byNode[step.node] = undefined
      const { ids = [''], finalisedHeight = 0, older = {}, receipts = 0 } = byNode[step.node] ?? {}
      const chain = {
        ids: [...ids],
        finalisedHeight: step.isCrash ? 0 : finalisedHeight,
        older: { ...older },
        receipts,
      }
      for (const output of step.outputs.filter(isChainOutput)) {
        const flaw = follow(chain, output)
        const isExcused = assumesFinality && mayBeHeavier(output, mines)
        if (flaw !== undefined)
          fail(isExcused ? brokenAssumption : 'the head extends the finalised block', flaw + note)
        for (const [height, key] of chain.ids.slice(0, chain.finalisedHeight + 1).entries()) {
          if (output.kind !== 'finalised' || !key || height === 0) continue
          const known = first[height]?.key ?? key
          first[height] = { key: known }
          if (known !== key)
            fail(
              assumesFinality ? brokenAssumption : 'finalised blocks agree',
              `finalised block ${blockText(key)} at height ${height}, but ${blockText(known)} was finalised earlier${note}`,
            )
        }
      }
      checkReceipts(chain, ids, step, requests, protocol, fail)
      const isBlank = chain.ids.length === 1 && chain.finalisedHeight === 0
      byNode[step.node] = isBlank ? undefined : chain
    },
  })
}

/** Whether a correct fork choice could have adopted this branch. */
function mayBeHeavier(output: ChainOutput, mines: boolean): boolean {
  if (output.kind !== 'adopted') return false
  return !mines || output.connected.length > 1 || output.disconnected < minBlocksAboveOne
}

/** @param before the node's chain before the step */
function checkReceipts(
  chain: NodeChain,
  before: readonly string[],
  { invoked, replies, stateAfter }: Observation,
  requests: readonly Operation[],
  protocol: Protocol,
  fail: Fail,
): void {
  const indexOf = (id: RequestId) => requests.findIndex(({ request }) => sameRequest(request, id))
  const sent = invoked && requests[indexOf(invoked)]
  // A transaction that is sent twice may be in a block already.
  if (
    sent &&
    sent.kind !== 'other' &&
    requests.filter(({ body }) => equalBytes(body, sent.body)).length === 1
  )
    chain.older[indexOf(sent.request)] = before
  for (const { request, outcome } of replies) {
    const index = indexOf(request)
    const kind = requests[index]?.kind
    if (outcome.kind !== 'done' || (kind !== 'included' && kind !== 'final')) continue
    const isBlock = (id: string) => chain.ids.indexOf(id) > 0
    // With proof of work, a chain may go by depth alone and never output `finalised`.
    const awaits =
      protocol.family === 'proof-of-work' && chain.finalisedHeight === 0 ? 'included' : kind
    if (awaits === kind && isBlock(blockNamedBy(outcome.result))) chain.receipts |= 1 << index
    const [node, { body }] = [stateAfter?.(), requests[index] as Operation]
    const flaw = receiptFlaw(chain, {
      result: outcome.result,
      awaits,
      isBlock,
      mayHaveIt: (id) =>
        (node && protocol.hasTransaction?.(node, id, body)) ?? !chain.older[index]?.includes(id),
      mayBeUndone: true,
    })
    if (flaw !== undefined) fail('receipts are true', flaw)
  }
}
