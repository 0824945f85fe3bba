// The properties of consensus, for nodes that report a number as their decision.
import type { AnyNode, LivenessGoal, Monitor, Output } from 'quorate'

export const decided = (value: number): Output => ({ kind: 'custom', name: 'decided', value })

/** Uniform agreement: a decision counts even if its node crashes afterwards. */
export const sameDecision: Monitor<{ first: number | undefined }> = {
  property: 'same decision',
  initial: { first: undefined },
  output(state, { node, output }) {
    if (output.kind !== 'custom') return
    state.first ??= output.value
    if (output.value === state.first) return
    return `node ${node} decided ${output.value}, but another node decided ${state.first}`
  },
}

/** Termination: every correct node decides. */
export const allDecide = <N extends AnyNode & { hasDecided: boolean }>(): LivenessGoal<N> => ({
  property: 'all decide',
  eventually: ({ nodes }) => [...nodes.values()].every((node) => node.hasDecided),
})
