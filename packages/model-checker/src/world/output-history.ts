import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { Examined } from '@quorate/protocol-api/contract/verdict'
import { identityByKey } from '../node/value-table.ts'
import type { HistoryVariable, Observation } from './history.ts'

/** What the correct nodes have output: `first` for all of them, and one part for each. */
export interface Outputs<Entry, Own> {
  /** By index or height: the first final output. Which node made it is left out, so that fewer states differ. */
  readonly first: (Entry | undefined)[]
  readonly byNode: (Own | undefined)[]
}

export interface OutputHistory<Entry, Own> extends Outputs<Entry, Own> {
  /** The first violation of each property, since one that is not checked must not hide another. */
  readonly faults: readonly {
    readonly property: string
    readonly node: NodeId
    readonly message: string
  }[]
}

/** @param flaw the rest of a sentence about the node that takes the step */
export type Fail = (property: string, flaw: string) => void

interface Rules<Entry, Own> {
  /** For each property, what it has examined. */
  readonly properties: { readonly [property: string]: (outputs: Outputs<Entry, Own>) => Examined }
  observes(step: Observation): boolean
  /** Replaces elements of the two arrays, which are copies. Steps of different nodes must commute. */
  update(outputs: Outputs<Entry, Own>, step: Observation, fail: Fail): void
}

/** A history variable that checks the outputs of correct nodes, including nodes that have crashed since. */
export function outputHistory<Entry extends { readonly key: string }, Own>(
  byzantine: ReadonlySet<NodeId>,
  { properties, observes, update }: Rules<Entry, Own>,
): HistoryVariable<OutputHistory<Entry, Own>> {
  const keyOf = ({ first, byNode, faults }: OutputHistory<Entry, Own>) =>
    JSON.stringify([first.map((one) => one?.key), byNode, faults.map((one) => one.property)])
  const trimmed = (byNode: (Own | undefined)[]) =>
    byNode.slice(0, byNode.findLastIndex((one) => one !== undefined) + 1)
  return {
    initial: { first: [], byNode: [], faults: [] },
    observes: (step) => !byzantine.has(step.node) && (step.isCrash || observes(step)),
    after(history, step) {
      const { node } = step
      const [first, byNode, faults] = [[...history.first], [...history.byNode], [...history.faults]]
      update({ first, byNode }, step, (property, flaw) => {
        if (!faults.some((one) => one.property === property))
          faults.push({ property, node, message: `node ${node} ${flaw}` })
      })
      return { first, byNode: trimmed(byNode), faults }
    },
    identity: identityByKey(keyOf),
    unordered: true,
    rename: ({ first, byNode, faults }, renaming) => ({
      first,
      byNode: trimmed(renaming.map((_, node) => byNode[renaming.indexOf(node)])),
      faults: faults.map((fault) => ({ ...fault, node: renaming[fault.node] as NodeId })),
    }),
    always: Object.entries(properties).map(([property, examined]) => ({
      property,
      examined,
      broken({ faults }) {
        const fault = faults.find((one) => one.property === property)
        return fault && { nodes: [fault.node], message: fault.message }
      },
    })),
  }
}
