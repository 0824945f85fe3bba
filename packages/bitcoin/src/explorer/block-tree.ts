import type { BlockEntry } from '@quorate/protocols/nakamoto'
import { type Html, html } from '@quorate/reports/diagram/html'
import { type Branch, branchesOf, statusOf } from '../node/branches.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import type { ChainView } from './chain-view.ts'
import { pluralize } from './page-parts.ts'
import { cellsOf, maxSteps, stepsUpTo } from './tree-layout.ts'

/** The active chain, and as many branches beside it as a phone has room for. */
const maxLanes = 3

export type BlockState = 'active' | 'competing' | 'stale' | 'invalid' | 'announced'

/**
 * A block is `competing` if its side branch has as much work as the active chain, so that the next block
 * decides.
 */
export function blockStateOf(
  node: RegtestNode,
  entry: BlockEntry,
  branches?: readonly Branch[],
): BlockState {
  const status = statusOf(node, entry)
  if (status !== 'valid-fork') return status === 'headers-only' ? 'announced' : status
  const isTied = (branches ?? branchesOf(node)).some(
    ({ end }) =>
      end.chainWork === node.tip.chainWork &&
      statusOf(node, end) === status &&
      end.descendsFrom(entry),
  )
  return isTied ? 'competing' : 'stale'
}

interface TreeOptions {
  /** The block to keep in view and highlight. */
  readonly chosen?: BlockEntry | undefined
  /** Whether the blocks from `chosen` on show its depth. */
  readonly withDepths?: boolean
  /** The result of `branchesOf`, if the caller has it already. */
  readonly branches?: readonly Branch[]
  /** A branch to keep in view, however long ago it forked. */
  readonly pinned?: Branch | undefined
  /** The end of a side branch that is still being mined, and so is not stale although it is behind. */
  readonly growing?: BlockEntry | undefined
  /** Notes that replace the default ones, by block hash. */
  readonly notes?: ReadonlyMap<string, string>
}

/**
 * Draws ten steps of the block tree, including side branches. The style sheet lays out blocks by step
 * and lane: left to right, or upwards on a phone.
 */
export function blockTree({ node, minerLabel }: ChainView, options: TreeOptions = {}): Html {
  const { chosen, withDepths, branches = branchesOf(node), pinned, growing, notes } = options
  const highest = branches[0]?.end.height ?? 0
  const last = Math.min(highest, (chosen ?? node.tip).height + maxSteps - 2)
  const noted = [...(notes?.keys() ?? [])].flatMap((id) => node.machine.entryOf(id)?.height ?? [])
  const steps = stepsUpTo(last, pinned, noted)
  const first = [node.tip, chosen ?? node.tip].map((end) => ({ end, fork: end }))
  const inView = branches.filter(
    ({ end, fork }) => fork.height < last && end.height >= (steps[0]?.from ?? 0),
  )
  const cells = cellsOf(first.concat(pinned ?? [], inView), steps)
  const shown = cells.filter(({ lane }) => lane < maxLanes)
  const positionStyle = (step: number) => `--step:${step};--age:${steps.length - 1 - step}`
  const items = shown.map(({ entry, blocks, step, lane, turn }) => {
    const known = blockStateOf(node, entry, inView)
    const state = known === 'stale' && growing?.descendsFrom(entry) ? 'competing' : known
    const depth = withDepths && chosen && state === 'active' ? entry.height - chosen.height + 1 : 0
    const note = depth > 0 ? `depth ${depth}` : (notes?.get(entry.id) ?? noteOf(node, entry, state))
    const label = minerLabel?.(entry) ?? html`<span class="mono">${entry.id.slice(0, 6)}</span>`
    const content =
      blocks > 1
        ? pluralize(blocks, 'block')
        : html`<span class="unseen">Block ${entry.height}, </span>${label} <small>${note}</small>`
    return html`<li class="${state}${turn > 0 && ' turn'}${step === 0 && ' first'}${blocks > 1 && ' collapsed'}"
      style="${positionStyle(step)};--lane:${lane};--turn:${turn}">
      <a href="/block/${entry.id}" aria-current="${String(entry === chosen)}">${content}</a></li>`
  })
  const heights = steps.map(
    ({ from, to }, step) =>
      html`<li class="height" aria-hidden="true" style="${positionStyle(step)}">${from === to ? from : '…'}</li>`,
  )
  const hidden = cells.reduce((sum, { lane, blocks }) => sum + (lane < maxLanes ? 0 : blocks), 0)
  return html`<h2>Block tree</h2><ol class="tree" style="--steps:${maxSteps}">${heights}${items}</ol>
    ${hidden > 0 && html`<p class="quiet">Not drawn: ${pluralize(hidden, 'block')} of further branches.</p>`}`
}

function noteOf(node: RegtestNode, entry: BlockEntry, state: BlockState): string {
  if (state !== 'active') return state
  const payments = (node.machine.bodyOf(entry)?.transactions.length ?? 1) - 1
  return payments > 0 ? pluralize(payments, 'payment') : ''
}
