import type { Micros, NodeId } from '@quorate/protocol-api'
import { faultEndWords } from '@quorate/reports/words/fault-words'
import type { FaultAction } from '@quorate/simulator/simulation/faults/fault'
import type { InjectedFault } from '@quorate/simulator/simulation/faults/fault-driver'
import { formatFault } from '@quorate/simulator/simulation/faults/fault-spec'
import { isMomentary, isNetworkFault } from '@quorate/simulator/simulation/faults/fault-table'
import { injectedFaultText, whyMissed } from '@quorate/simulator/simulation/faults/missed-fault'
import type { FaultInterval } from './recording.ts'

type Open = { -readonly [K in keyof FaultInterval]: FaultInterval[K] } & {
  readonly action: FaultAction
  /** A fault that had no effect is a step of the run, but is not drawn as a fault. */
  readonly isMissed: boolean
}

/** Records the faults of a run, each with the time at which it ended or will end. */
export class FaultRecorder {
  readonly #all: Open[] = []
  readonly #nodes: readonly NodeId[]
  readonly #regionOf: (node: NodeId) => number
  readonly #roles: readonly string[] | undefined

  constructor(
    nodes: readonly NodeId[],
    regionOf: (node: NodeId) => number,
    roles?: readonly string[],
  ) {
    this.#roles = roles
    this.#nodes = nodes
    this.#regionOf = regionOf
  }

  /** Takes all faults injected so far, and records and returns the new ones. */
  note(injected: readonly InjectedFault[]): readonly InjectedFault[] {
    const latest = injected.slice(this.#all.length)
    for (const injection of latest) {
      const { action, atMicros, forMicros, nodes } = injection
      this.#end(action, nodes, atMicros)
      const isMissed = whyMissed(injection) !== undefined
      const isOver = isMomentary(action) || 'message' in action || isMissed
      this.#all.push({
        action,
        spec: formatFault(injection),
        isMissed,
        text: injectedFaultText(injection, this.#roles),
        atMicros,
        endMicros: isOver ? atMicros : forMicros === undefined ? undefined : atMicros + forMicros,
        nodes,
        sides: sidesOf(action, nodes, this.#nodes, this.#regionOf),
      })
    }
    return latest
  }

  /** A heal or a restart ends earlier faults ahead of their schedule. */
  #end(action: FaultAction, nodes: readonly NodeId[], atMicros: Micros): void {
    for (const fault of this.lasting(atMicros)) {
      const isHealed = action.kind === 'heal' && isNetworkFault(fault.action)
      const isRestarted =
        action.kind === 'restart' &&
        fault.action.kind === 'crash' &&
        fault.nodes.every((node) => nodes.includes(node))
      if (isHealed || isRestarted) fault.endMicros = atMicros
    }
  }

  /** Ends every fault that is still in effect. */
  endAll(atMicros: Micros): void {
    for (const fault of this.lasting(atMicros)) fault.endMicros = atMicros
  }

  private lasting(atMicros: Micros): Open[] {
    return this.#all.filter(({ endMicros }) => endMicros === undefined || endMicros > atMicros)
  }

  /** Converts a fault's trace entry to a step title. */
  titleOf(noted: string): string {
    if (noted === 'heal for good') return 'everything is healed'
    const end = 'end of '
    const isEnd = noted.startsWith(end)
    const spec = isEnd ? noted.slice(end.length) : noted.replace(/ [\d,]*$/, '')
    const text = this.#all.findLast((fault) => fault.spec === spec)?.text ?? noted
    return isEnd ? `${faultEndWords}: ${text}` : text
  }

  /** Whether the network is partitioned at this time. */
  isCut(atMicros: Micros): boolean {
    return this.lasting(atMicros).some(({ sides }) => sides.length > 0)
  }

  /** The faults that overlap a window. */
  between(fromMicros: Micros, toMicros: Micros): FaultInterval[] {
    return this.#all
      .filter(
        ({ isMissed, atMicros, endMicros = Number.POSITIVE_INFINITY }) =>
          !isMissed && atMicros <= toMicros && endMicros >= fromMicros,
      )
      .map(({ action: _, isMissed: __, ...fault }) => fault)
  }
}

function sidesOf(
  action: FaultAction,
  cutOff: readonly NodeId[],
  nodes: readonly NodeId[],
  regionOf: (node: NodeId) => number,
): readonly (readonly NodeId[])[] {
  switch (action.kind) {
    case 'partition':
      return action.groups
    case 'cut':
      return [action.from, action.to]
    case 'isolate': {
      const rest = nodes.filter((node) => !cutOff.includes(node))
      const sideOf = (node: NodeId) => (action.regions ? regionOf(node) : node)
      const sides = [...new Set(cutOff.map(sideOf))].map((side) =>
        cutOff.filter((node) => sideOf(node) === side),
      )
      return [...sides, ...(rest.length > 0 ? [rest] : [])]
    }
    default:
      return []
  }
}
