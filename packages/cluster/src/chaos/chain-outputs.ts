import { closeSync, openSync, readFileSync } from 'node:fs'
import {
  Chains,
  FinalisedBlocksAgree,
  HeadExtendsFinalised,
} from '@quorate/properties/chain/finalised-blocks'
import type { ChainOutput } from '@quorate/properties/chain/reported-chain'
import type { NodeId } from '@quorate/protocol-api'
import { type FinalityReversal, OutputSummary } from '../host/output-summary.ts'

/** A line of a node's file of outputs. */
export type OutputLine = ChainOutput | { readonly kind: 'started' }

/** A reorg of one node that undid final blocks. */
export type NodeReversal = FinalityReversal & { readonly node: NodeId }

/**
 * Follows the chains of a run's nodes, with the simulator's checkers. Each node appends its outputs to a file, since
 * polling its status would miss what it did just before it was killed.
 */
export class ChainOutputs {
  readonly reversals: NodeReversal[] = []
  readonly #chains = new Chains()
  readonly #agreement = new FinalisedBlocksAgree(this.#chains)
  readonly finalityCheckers = [this.#agreement, new HeadExtendsFinalised(this.#chains)]
  readonly #nodes: { readonly file: number; unfinishedLine: string; summary: OutputSummary }[]
  #events = 0

  /** @param paths the file of each node */
  constructor(paths: readonly string[]) {
    this.#nodes = paths.map((path, node) => ({
      file: openSync(path, 'r'),
      unfinishedLine: '',
      summary: this.#newSummary(node),
    }))
  }

  /** Reads what the nodes have output since the last call. */
  update(): void {
    for (const [node, state] of this.#nodes.entries()) {
      // With a file descriptor, the read continues where the last one ended.
      const lines = (state.unfinishedLine + readFileSync(state.file, 'utf8')).split('\n')
      state.unfinishedLine = lines.pop() as string
      for (const line of lines) {
        const output = JSON.parse(line) as OutputLine
        if (output.kind === 'started') {
          this.#chains.crashed(node)
          state.summary = this.#newSummary(node)
        } else {
          state.summary.add(output)
          const moment = { event: this.#events++, timeMicros: 0 }
          this.#chains.output(node, output, moment)
          this.#agreement.output(node, output, moment)
        }
      }
    }
  }

  /** The height of each node's head. */
  get heights(): number[] {
    return this.#nodes.map(({ summary }) => summary.head?.height ?? 0)
  }

  /** The greatest height that any node has finalised. */
  get finalisedHeight(): number {
    return this.#chains.finalisedHeights.reduce((max, height) => Math.max(max, height), 0)
  }

  /** The height of the last block that all nodes have on their chains. */
  get sharedHeight(): number {
    let height = this.heights.reduce((min, one) => Math.min(min, one))
    while (height > 0 && new Set(this.idsAt(height)).size > 1) height -= 1
    return height
  }

  /** The id of each node's block at this height; undefined for a node whose chain is shorter. */
  idsAt(height: number): (string | undefined)[] {
    return this.#nodes.map(({ summary }) => summary.blockAt(height)?.id)
  }

  close(): void {
    for (const { file } of this.#nodes) closeSync(file)
  }

  #newSummary(node: NodeId): OutputSummary {
    return new OutputSummary((reversal) => this.reversals.push({ node, ...reversal }))
  }
}
