import type { Counterexample } from '@quorate/model-checker'
import type { CounterexampleReplay } from '@quorate/model-checker/counterexample/counterexample-replay'
import { describeReplayedStep } from '@quorate/model-checker/counterexample/replay'
import { pluralize } from '@quorate/primitives/quantity'
import type { AnyNode, NodeId } from '@quorate/protocol-api'
import { type NodeRoles, nodeName } from '@quorate/protocol-api/contract/roles'
import { columnsOf, wrapped } from '@quorate/reports/output/text-layout'
import { type NodeMoment, nodeLines } from '../run/moment.ts'

/**
 * Every node after a step of a counterexample, as data: what `quorate replay --to --json` prints for a
 * counterexample.
 */
export interface StepMoment {
  readonly schema: 'quorate.step/1'
  /** Counted from 1; 0 is the start. */
  readonly step: number
  readonly of: number
  /** The step in words; empty at the start. */
  readonly what: string
  /** A one-sentence description of the state; empty if the protocol gives none. */
  readonly now: string
  readonly nodes: readonly NodeMoment[]
}

export function stepMoment(
  found: Counterexample,
  { options, steps, opening }: CounterexampleReplay,
  to: number,
): StepMoment {
  const after = steps[to - 1]
  const live: ReadonlyMap<NodeId, AnyNode> = after?.nodes ?? opening
  const { protocol, twins = [], attackers = [] } = options
  const byzantine = [...twins, ...attackers].map(({ node }) => node)
  const nodeClass = options.nodeClass ?? protocol?.node
  return {
    schema: 'quorate.step/1',
    step: to,
    of: found.steps.length,
    what: after ? describeReplayedStep(after) : '',
    now: protocol?.narrate(live, { byzantine }) ?? '',
    nodes: Array.from({ length: options.nodes }, (_, node): NodeMoment => {
      const up = live.get(node)
      if (!up || !nodeClass) return { node, role: 'down' }
      const state = nodeClass.state.view(up as never)
      return { node, role: protocol?.roleOf(up) ?? 'up', state }
    }),
  }
}

export function stepMomentText(moment: StepMoment, roles: NodeRoles): string {
  const columns = columnsOf(process.stdout)
  const { step, of, what, now, nodes } = moment
  const named = what.replace(/^node (\d+)/, (_, node) => nodeName(roles, Number(node)))
  const title = `after step ${step} of ${of}${what === '' ? '' : `: ${named}`}`
  const sentences = [title, now].filter((sentence) => sentence !== '')
  const lines = sentences.flatMap((sentence) => wrapped(sentence, columns))
  if (step === 0) lines[0] = `at the start of ${pluralize(of, 'step')}`
  return `${[...lines, ...nodeLines(nodes, roles, columns)].join('\n')}\n`
}
