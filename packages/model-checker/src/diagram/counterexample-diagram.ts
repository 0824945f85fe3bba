import { hasNarration } from '@quorate/protocol-api/contract/complete-protocol'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import { wordingOf } from '@quorate/reports/diagram/chain-words'
import type { MessageDiagram } from '@quorate/reports/diagram/message-diagram'
import { NodeEffects } from '@quorate/reports/diagram/node-effects'
import type { CounterexampleReplay } from '../counterexample/counterexample-replay.ts'
import { stepsWithLoop } from '../counterexample/counterexample-replay.ts'
import { hostStatesOf } from '../counterexample/host-states.ts'
import type { Counterexample } from '../index.ts'
import { diagramOfPath, pathWording } from './path-diagram.ts'

/**
 * Converts a counterexample to a diagram.
 * @param to how many steps to draw (default: all)
 */
export function diagramOfCounterexample(
  found: Counterexample,
  replay: CounterexampleReplay,
  to: number = found.steps.length,
): MessageDiagram {
  const { protocol: name, property, steps: all } = found
  const { options, broken, continuation } = replay
  const { steps, lasso } = stepsWithLoop(found, replay)
  const { protocol, nodes, twins = [], attackers = [], opening } = options
  const byzantine = [...twins, ...attackers].map(({ node }) => node)
  const whole = to >= all.length
  const violation = whole && broken
  const drawn = whole ? steps : steps.slice(0, to)
  const diagram = diagramOfPath({
    title: `${name}: ${property}, violated`,
    nodes,
    roles: protocol && rolesOfNodes(protocol, nodes),
    twins: twins.map(({ node }) => node),
    twinsWithoutSides: twins.filter(({ second }) => !second).map(({ node }) => node),
    ...(opening === undefined ? {} : { opening }),
    attackers: attackers.map(({ node }) => node),
    steps: drawn,
    wording: wordingOf(protocol, pathWording),
    ...(continuation && { beyondBounds: all.length }),
    ...(violation
      ? { violation: { nodes: broken.nodes, text: `${property}: ${broken.message}` } }
      : {}),
    ...(lasso === undefined ? {} : { lasso }),
    ...(protocol?.result && { result: protocol.result }),
    ...(protocol &&
      hasNarration(protocol) && { narrate: (live) => protocol.narrate(live, { byzantine }) }),
  })
  return effectsOf(found, replay, drawn, byzantine).addedTo(diagram)
}

function effectsOf(
  found: Counterexample,
  { options, opening }: CounterexampleReplay,
  steps: CounterexampleReplay['steps'],
  byzantine: readonly number[],
): NodeEffects {
  const effects = new NodeEffects(wordingOf(options.protocol, pathWording).shown)
  for (const [id, node] of opening) if (!byzantine.includes(id)) effects.observe(id, node)
  const { records, timers } = hostStatesOf(options, found.steps)
  for (const [index, { step, nodes }] of steps.entries()) {
    const id = 'node' in step ? step.node : step.to
    if (byzantine.includes(id)) continue
    effects.observe(id, nodes.get(id), index + 1, records[index])
  }
  if (found.lasso !== undefined && steps.length >= found.steps.length) {
    // The fair run that continues the steps may set further timers, and then fires them.
    const later = steps.slice(found.steps.length).map(({ step }) => step)
    for (const [id, armed] of timers.entries()) {
      const fired = later.flatMap((one) =>
        one.kind === 'timeout' && one.node === id ? one.timer : [],
      )
      effects.timers.set(id, [...new Set([...armed, ...fired])])
    }
  }
  return effects
}
