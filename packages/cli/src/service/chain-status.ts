import type { Client, EndpointStatus } from '@quorate/cluster'
import { type ChainComparison, compareChains } from '@quorate/cluster/service/compare-chains'
import { formatInteger, pluralize } from '@quorate/primitives/quantity'
import { stateComparison, stateLines } from './state-status.ts'
import { statusTable } from './status-table.ts'

/** The ids of mined blocks begin with zeros, so their ends tell them apart. */
const idLength = 12

/** A reorg between two requests spoils a comparison, so it is tried again. */
const maxComparisons = 3

type Chain = ReturnType<typeof chainsOf>[number]

/** What `quorate status` prints, as JSON and as text. */
export interface ClusterStatus {
  readonly document: object
  readonly text: string
  readonly statesDiffer: boolean
}

/** The status of a chain; undefined unless a node of a chain has answered. */
export async function chainStatus(
  client: Client,
  nodes: readonly EndpointStatus[],
  comparisonsLeft = maxComparisons,
): Promise<ClusterStatus | undefined> {
  const chains = chainsOf(nodes)
  if (chains.length === 0) return undefined
  const comparison = await compareChains(
    chains.map(({ endpoint, head }) => ({
      name: endpoint,
      head: head ?? undefined,
      idsAt: (heights) => client.blockIdsAt(endpoint, heights),
    })),
  )
  if (comparison === undefined && comparisonsLeft > 1) {
    const again = await chainStatus(client, await client.status(), comparisonsLeft - 1)
    if (again) return again
  }
  const agree = new Set(chains.map(({ head }) => head?.id)).size === 1
  const states = await stateComparison(client, chains, comparison?.fork?.height)
  const ofStates = states ? stateLines(states, chains) : []
  const statesDiffer = states?.result === 'different'
  const heads = ['endpoint', 'height', 'head', 'finalised', ...(states ? ['final state'] : [])]
  const lines = [
    ...(statesDiffer ? [...ofStates, ''] : []),
    statusTable(heads, nodes, (node) => rowOf(node).slice(0, heads.length)),
    ...(agree ? [agreement(chains, nodes.length)] : disagreement(chains, comparison)),
    ...(statesDiffer ? [] : ofStates),
    ...chains.flatMap(warningsOf),
  ]
  return { document: { nodes, agree, ...comparison, states }, text: lines.join('\n'), statesDiffer }
}

function chainsOf(nodes: readonly EndpointStatus[]) {
  return nodes.flatMap((node) =>
    node.error === undefined && node.chain ? { endpoint: node.endpoint, ...node.chain } : [],
  )
}

function agreement(chains: readonly Chain[], nodes: number): string {
  if (chains[0]?.head === null) return 'There is no block yet.'
  if (chains.length === 1) return 'Only one node answers.'
  return `${chains.length === nodes ? 'All nodes' : 'The nodes that answer'} agree on the head.`
}

function disagreement(chains: readonly Chain[], comparison: ChainComparison | undefined): string[] {
  if (comparison === undefined) return [unexplainedDisagreement(chains)]
  const { fork, behind } = comparison
  if (fork === null) {
    const top = chains.reduce((max, { head }) => Math.max(max, head?.height ?? 0), 0)
    const lags = chains
      .filter(({ endpoint }) => behind.includes(endpoint))
      .map(
        ({ endpoint, head }) =>
          `${endpoint} is ${pluralize(top - (head?.height ?? 0), 'block')} behind.`,
      )
    return ['All heads are on one chain.', ...lags]
  }
  const sides = fork.sides.map(({ head, nodes }) => {
    const finalHeight = chains
      .filter(({ endpoint }) => nodes.includes(endpoint))
      .reduce((max, { finalised }) => Math.max(max, finalised?.height ?? 0), fork.height)
    const final =
      finalHeight > fork.height ? ` (${formatInteger(finalHeight - fork.height)} final)` : ''
    return `  a branch of ${pluralize(head.height - fork.height, 'block')}${final}: ${nodes.join(', ')}`
  })
  return [`The chain has forked after height ${formatInteger(fork.height)}:`, ...sides]
}

/** What the status alone says, if the chains cannot be compared. */
function unexplainedDisagreement(chains: readonly Chain[]): string {
  const finalised = chains.flatMap((chain) => chain.finalised ?? [])
  const conflict = finalised.find((one) =>
    finalised.some(({ id, height }) => height === one.height && id !== one.id),
  )
  return conflict
    ? `Nodes have finalised different blocks at height ${conflict.height}.`
    : 'The heads differ: a node is behind, or the chain has forked.'
}

function warningsOf({ endpoint, undoneFinalBlocks }: Chain): string[] {
  return undoneFinalBlocks
    ? [`${endpoint} has undone ${pluralize(undoneFinalBlocks, 'final block')} since it started.`]
    : []
}

function rowOf(node: EndpointStatus): string[] {
  if (node.error !== undefined) return [node.endpoint, 'unreachable', node.error]
  const { head, finalised, finalStateHash } = node.chain ?? {}
  return [
    node.endpoint,
    formatInteger(head?.height ?? 0),
    head?.id.slice(-idLength) ?? 'genesis',
    finalised ? formatInteger(finalised.height) : '–',
    finalStateHash ?? '–',
  ]
}
