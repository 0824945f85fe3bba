import type { ReplayedStep } from '@quorate/model-checker'
import type { CounterexampleReplay } from '@quorate/model-checker/counterexample/counterexample-replay'
import { takeSteps } from '@quorate/model-checker/counterexample/replay'
import { withCommandLists } from '@quorate/model-checker/diagram/command-lists'
import { specificationStateIn } from '@quorate/model-checker/world/specification-history'
import { type AnyNode, maxOf, microsPerSecond } from '@quorate/protocol-api'
import { ClientRecorder } from './client-recorder.ts'
import type { FieldRecording } from './field-recording.ts'
import { MonitorFields } from './monitor-fields.ts'
import { NodeFields } from './node-fields.ts'
import type { RecordedChange } from './recording.ts'

/** Records the fields, monitors and clients of a counterexample. */
export class PathFields {
  readonly #options: CounterexampleReplay['options']
  readonly #nodes: readonly NodeFields[]
  readonly #monitors: readonly MonitorFields[]
  /** By step: the states of the monitors after it. The fair run that continues a counterexample has none. */
  readonly #monitorStates: readonly (readonly unknown[])[]
  readonly #clients: ClientRecorder

  constructor(replay: CounterexampleReplay) {
    const { options, opening } = replay
    const { protocol, nodes } = options
    this.#options = options
    this.#nodes = Array.from({ length: nodes }, () => new NodeFields(withCommandLists))
    for (const [id, fields] of this.#nodes.entries()) fields.begin(opening.get(id))
    this.#monitors = (protocol?.monitors ?? []).map((monitor) => new MonitorFields(monitor))
    this.#monitorStates = this.#monitors.length > 0 ? monitorStatesOf(replay) : []
    for (const [i, monitor] of this.#monitors.entries()) monitor.begin(this.#monitorStates[0]?.[i])
    this.#clients = new ClientRecorder(protocol ?? {})
  }

  get recorded(): FieldRecording {
    const clientMessages = this.#clients.recorded
    return {
      nodes: this.#nodes.map(({ recorded }) => recorded),
      monitors: this.#monitors.map(({ recorded }) => recorded),
      clientMessages,
      clients: maxOf(
        clientMessages.map(({ client }) => client + 1),
        0,
      ),
    }
  }

  /** Records the step with this number, and returns what it changed in its node. */
  take({ step, nodes, replies }: ReplayedStep<AnyNode>, number: number): RecordedChange[] {
    const node = 'node' in step ? step.node : step.to
    const where = { node, step: number, atMicros: number * microsPerSecond }
    if (step.kind === 'propose') {
      const request = step.request ?? this.#options.commands?.[step.place]?.request
      this.#clients.requested(request ?? { client: step.place, sequence: 1 }, step.command, where)
    }
    // In the model checker, a reply reaches its client at once.
    for (const reply of replies) {
      this.#clients.replied(reply, where)
      this.#clients.arrived(reply, where)
    }
    for (const [i, monitor] of this.#monitors.entries())
      monitor.observe(this.#monitorStates[number]?.[i], number)
    return this.#nodes[node]?.observe(nodes.get(node), number) ?? []
  }
}

function monitorStatesOf({ options, steps }: CounterexampleReplay): (readonly unknown[])[] {
  const { setup, space, replay } = takeSteps(
    options,
    steps.map(({ step }) => step),
  )
  return [0, ...replay.steps.map(({ state }) => state)].map((state) => {
    const history = setup.specification && setup.histories?.at(space.history(state))
    return history ? specificationStateIn(history).states : []
  })
}
