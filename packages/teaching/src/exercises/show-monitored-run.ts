import { recordPath } from '@quorate/lab-recorder/counterexample-recording'
import type { Counterexample, ReplayedStep } from '@quorate/model-checker'
import { withCommandLists } from '@quorate/model-checker/diagram/command-lists'
import { diagramOfPath } from '@quorate/model-checker/diagram/path-diagram'
import type { AnyNode, NodeId } from '@quorate/protocol-api'
import type { MessageDiagram } from '@quorate/reports/diagram/message-diagram'
import { NodeEffects } from '@quorate/reports/diagram/node-effects'
import { version } from '@quorate/user-code/version'
import type { CaseFailure, Problem } from './case-result.ts'
import type { MonitoredRun } from './monitored-run.ts'

/** The failure of a case, shown by a monitored run as far as it has come. It runs no step of the node again. */
export function failureOfRun(run: MonitoredRun, situation: string, problem: Problem): CaseFailure {
  const { exercise, cluster, started, nodes, unfinished } = run
  const { options } = cluster
  const noEffects = { sent: [], outputs: [], replies: [], thrown: undefined, state: -1 }
  const steps = [...run.steps, ...(unfinished ? [{ ...noEffects, step: unfinished, nodes }] : [])]
  const { property, message } = verdictOf(problem)
  const last = steps.at(-1)
  const isBlamed = last && (unfinished || problem.brokenRule || problem.property === 'assertion')
  const broken = { nodes: isBlamed ? [nodeOf(last)] : [], message }
  const found: Counterexample = {
    schema: 'quorate.counterexample/2',
    quorate: version,
    protocol: exercise.protocol,
    world: {},
    property,
    ...broken,
    steps: steps.map(({ step }) => step),
  }
  const violation = {
    nodes: broken.nodes,
    text: problem.brokenRule ? `this step breaks ${property}` : 'the run ends here',
  }
  const path = diagramOfPath({ title: situation, nodes: options.nodes, steps, violation })
  const diagram = withChanges(path, started, steps)
  const record = () => recordPath(found, { options, opening: started, steps, broken }, diagram)
  return {
    situation,
    ...problem,
    run: {
      diagram,
      finalStates: cluster.setup.world.nodes.map((id) => stateText(run, id)),
      replay: { kind: 'recording', record },
    },
  }
}

/** What the lab shows as the violated property. */
function verdictOf({ brokenRule, property = 'the stage', message = '' }: Problem) {
  if (!brokenRule) return { property, message }
  const { rule, expected, happened } = brokenRule
  return { property: `rule ${rule}`, message: `The rule demands that ${expected}, but ${happened}` }
}

function nodeOf({ step }: ReplayedStep<AnyNode>): NodeId {
  return 'node' in step ? step.node : step.to
}

function withChanges(
  diagram: MessageDiagram,
  started: ReadonlyMap<NodeId, AnyNode>,
  steps: readonly ReplayedStep<AnyNode>[],
): MessageDiagram {
  const effects = new NodeEffects(withCommandLists)
  for (const [id, node] of started) effects.observe(id, node)
  for (const [index, step] of steps.entries())
    effects.observe(nodeOf(step), step.nodes.get(nodeOf(step)), index + 1)
  // An exercise describes the final states in its own words.
  return { ...effects.addedTo(diagram), finalStates: [] }
}

function stateText(run: MonitoredRun, id: NodeId): string {
  const node = run.nodes.get(id)
  if (!node) return `node ${id}: down`
  const timers = run.timersOf(id).map((timer) => `${timer} timer`)
  return `node ${id}: ${run.exercise.describeNode(node)}, ${timers.join(' and ') || 'no timer'} running`
}
