import type { Micros } from '@quorate/protocol-api'
import { Experiment, planOf, type Scenario } from '@quorate/simulator/experiments'
import type { SentMessage } from '@quorate/simulator/simulation/causes'

/** The beginning of a run, which shows where a fault would hit messages. A fault does not change what comes before it. */
export interface PilotRun {
  /** The messages between different nodes that the network has accepted, in the order of sending. */
  readonly messages: readonly SentMessage[]
  /** The time at which the run was stopped; undefined if it reached its end. */
  readonly stoppedMicros: Micros | undefined
  readonly events: number
}

/** @throws ScenarioError */
export function pilotRun(scenario: Scenario, maxEvents: number): PilotRun {
  const messages: SentMessage[] = []
  const experiment = new Experiment(planOf(scenario), {
    recordCauses: true,
    checksSchema: false,
    onTaken(sent) {
      if (sent.from !== sent.to && sent.lostBecause === 'not lost') messages.push(sent)
    },
  })
  const isOver = experiment.advance(maxEvents)
  const { nowMicros, trace } = experiment.world
  return { messages, stoppedMicros: isOver ? undefined : nowMicros, events: trace.length }
}
